# Runs a pod on every node. The container `echo` responds with the pod's name, and tests send requests from the container `ask`.
# The pods are reachable by cluster IP, node port and headless Service.
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: everywhere }
spec:
  selector:
    matchLabels: { app: everywhere }
  template:
    metadata:
      labels: { app: everywhere }
    spec:
      terminationGracePeriodSeconds: 0
      tolerations: [{ operator: Exists }]
      containers:
        - name: echo
          image: cke.lab/echo:1
          ports: [{ containerPort: 8080 }]
          readinessProbe:
            httpGet: { path: /, port: 8080 }
            periodSeconds: 1
        - name: ask
          image: cke.lab/busybox:1
          command: [sleep, '1000000']
---
apiVersion: v1
kind: Service
metadata: { name: everywhere }
spec:
  type: NodePort
  selector: { app: everywhere }
  ports: [{ port: 80, targetPort: 8080, nodePort: 30080 }]
---
apiVersion: v1
kind: Service
metadata: { name: everywhere-headless }
spec:
  clusterIP: None
  selector: { app: everywhere }
  ports: [{ port: 8080 }]
