# The demo's workload: three pods that respond with their names, and a Service in front of them.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: echo
spec:
  replicas: 3
  selector:
    matchLabels: { app: echo }
  template:
    metadata:
      labels: { app: echo }
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: echo }
      containers:
        - name: echo
          image: cke.lab/echo:1
          ports: [{ containerPort: 8080 }]
          readinessProbe:
            httpGet: { path: /, port: 8080 }
            periodSeconds: 1
---
apiVersion: v1
kind: Service
metadata:
  name: echo
spec:
  selector: { app: echo }
  ports: [{ port: 80, targetPort: 8080 }]
---
# Sends requests to the echo pods from inside the cluster.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: asker
spec:
  selector:
    matchLabels: { app: asker }
  template:
    metadata:
      labels: { app: asker }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: asker
          image: cke.lab/busybox:1
          command: [sleep, '1000000']
