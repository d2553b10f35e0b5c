apiVersion: v1
kind: Service
metadata: { name: postgres }
spec:
  selector: { app: postgres }
  ports: [{ port: 5432 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: postgres }
spec:
  replicas: 1
  selector: { matchLabels: { app: postgres } }
  template:
    metadata: { labels: { app: postgres } }
    spec:
      # By default, each mount lets the group write to all files, and PostgreSQL then refuses to start.
      securityContext: { fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch }
      initContainers:
        # Copies the image's database to an empty volume. Pods on other nodes are not in the server's subnet.
        - name: copy-database
          image: whitewater-tickets-postgres:example
          command:
            - sh
            - -ec
            - |
              test -d /data/pg && exit
              cp -aT "$PGDATA" /data/new
              echo "host all all all trust" >> /data/new/pg_hba.conf
              mv /data/new /data/pg
          volumeMounts: [{ name: data, mountPath: /data }]
      containers:
        - name: postgres
          image: whitewater-tickets-postgres:example
          env: [{ name: PGDATA, value: /data/pg }]
          ports: [{ containerPort: 5432 }]
          readinessProbe: { exec: { command: [pg_isready] }, periodSeconds: 2, timeoutSeconds: 2 }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
