apiVersion: v1
kind: Service
metadata: { name: redis }
spec:
  selector: { app: redis }
  ports: [{ port: 6379 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: redis }
spec:
  replicas: 1
  selector: { matchLabels: { app: redis } }
  template:
    metadata: { labels: { app: redis } }
    spec:
      securityContext: { fsGroup: 1000 }
      containers:
        - name: redis
          image: whitewater-tickets-redis:example
          ports: [{ containerPort: 6379 }]
          readinessProbe: { exec: { command: [redis-cli, -e, ping] }, periodSeconds: 2, timeoutSeconds: 2 }
          volumeMounts: [{ name: data, mountPath: /var/lib/redis }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
