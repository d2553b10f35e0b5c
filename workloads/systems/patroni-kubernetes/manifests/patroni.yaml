# Patroni gives the primary's pod the label role=master.
apiVersion: v1
kind: Service
metadata: { name: primary }
spec:
  selector: { app: patroni, role: master }
  ports: [{ port: 5432 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: pg }
spec:
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: patroni } }
  template:
    metadata: { labels: { app: patroni, cluster-name: pg } }
    spec:
      serviceAccountName: patroni
      # As process 1, Patroni 3.0 writes to its log from a signal handler, and it has hung while starting.
      shareProcessNamespace: true
      # By default, each mount lets the group write to all files, and PostgreSQL then refuses to start.
      securityContext: { fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch }
      containers:
        - name: patroni
          image: whitewater-patroni:example # Built from ../Dockerfile.
          resources: { requests: { cpu: 100m } }
          # Patroni merges the YAML files of a folder in alphabetical order.
          command: [patroni, /config]
          ports: [{ name: postgres, containerPort: 5432 }, { name: patroni, containerPort: 8008 }]
          env:
            - { name: PATRONI_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: PATRONI_KUBERNETES_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: "$(POD_IP):5432" }
            - { name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: "$(POD_IP):8008" }
            - { name: PATRONI_SUPERUSER_PASSWORD, valueFrom: { secretKeyRef: { name: patroni, key: superuser } } }
            - { name: PATRONI_REPLICATION_PASSWORD, valueFrom: { secretKeyRef: { name: patroni, key: replication } } }
          readinessProbe: { httpGet: { path: /readiness, port: 8008 }, periodSeconds: 2 }
          volumeMounts: [{ name: data, mountPath: /data }, { name: config, mountPath: /config }]
      volumes:
        - name: config
          projected:
            sources:
              - configMap: { name: patroni }
              - configMap: { name: patroni-overrides, optional: true }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
