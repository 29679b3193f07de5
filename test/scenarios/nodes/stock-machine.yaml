# A pod with limits on the stock machine, and a Service whose pod runs on another node.
apiVersion: apps/v1
kind: Deployment
metadata: { name: asker }
spec:
  selector: { matchLabels: { app: asker } }
  template:
    metadata: { labels: { app: asker } }
    spec:
      nodeSelector: { kubernetes.io/hostname: worker-1 }
      terminationGracePeriodSeconds: 1
      containers:
        - name: asker
          image: cke.lab/busybox:1
          command: [sh, -c, 'echo kept >/data/out.txt; exec sleep 100000']
          resources: { limits: { cpu: 500m, memory: 64Mi } }
          volumeMounts:
            - { name: untyped, mountPath: /data, subPath: db }
            - { name: typed, mountPath: /typed }
      volumes:
        - { name: untyped, hostPath: { path: /srv/shop } }
        - { name: typed, hostPath: { path: /opt/local-path-provisioner/pvc-1, type: DirectoryOrCreate } }
---
apiVersion: v1
kind: Pod
metadata: { name: echo, labels: { app: echo } }
spec:
  nodeName: worker-2
  containers: [{ name: echo, image: 'cke.lab/echo:1' }]
---
apiVersion: v1
kind: Service
metadata: { name: echo }
spec:
  selector: { app: echo }
  ports: [{ port: 80, targetPort: 8080 }]
