# A pod on every node that writes a log, echoes its standard input, and serves HTTP.
apiVersion: v1
kind: Namespace
metadata: { name: kubectl-story }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: talks, namespace: kubectl-story }
spec:
  selector:
    matchLabels: { app: talks }
  template:
    metadata:
      labels: { app: talks }
    spec:
      terminationGracePeriodSeconds: 0
      tolerations: [{ operator: Exists }]
      containers:
        - name: main
          image: cke.lab/busybox:1
          stdin: true
          env:
            - name: NODE
              valueFrom:
                fieldRef: { fieldPath: spec.nodeName }
          command:
            [sh, -c, 'echo "I am on $NODE"; while true; do if read line; then echo "heard $line"; fi; sleep 1; done']
          resources:
            requests: { cpu: 1m, memory: 4Mi }
        - name: echo
          image: cke.lab/echo:1
          ports: [{ containerPort: 8080 }]
          readinessProbe:
            httpGet: { path: /, port: 8080 }
            periodSeconds: 1
---
apiVersion: v1
kind: Service
metadata: { name: talks, namespace: kubectl-story }
spec:
  selector: { app: talks }
  ports: [{ name: http, port: 80, targetPort: 8080 }]
