apiVersion: v1
kind: Service
metadata: { name: api }
spec:
  selector: { app: api }
  ports: [{ port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: api }
spec:
  replicas: 2
  selector: { matchLabels: { app: api } }
  template:
    metadata: { labels: { app: api } }
    spec:
      # As process 1, Node would ignore SIGTERM.
      shareProcessNamespace: true
      initContainers:
        - name: wait-for-stores
          image: whitewater-tickets-app:example
          command: [sh, -c, "until pg_isready -h postgres && timeout 3 redis-cli -e -h redis ping; do sleep 1; done"]
      containers:
        - name: api
          image: whitewater-tickets-app:example
          command: [node, api.cjs]
          envFrom: [{ configMapRef: { name: bug, optional: true } }]
          ports: [{ containerPort: 8080 }]
          readinessProbe: { httpGet: { path: /health, port: 8080 }, periodSeconds: 2 }
