apiVersion: v1
kind: Service
metadata: { name: etcd }
spec:
  clusterIP: None
  # The members must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app: etcd }
  ports: [{ name: client, port: 2379 }, { name: peer, port: 2380 }]
---
apiVersion: v1
kind: Service
metadata: { name: etcd-client }
spec:
  selector: { app: etcd }
  ports: [{ name: client, port: 2379 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: etcd }
spec:
  serviceName: etcd
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: etcd } }
  template:
    metadata: { labels: { app: etcd } }
    spec:
      securityContext: { runAsUser: 1000, runAsNonRoot: true, fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch }
      # etcd reads every variable that starts with ETCD_ as a setting.
      enableServiceLinks: false
      containers:
        - name: etcd
          image: {{ .Values.image | quote }}
          resources: { requests: { cpu: 100m } }
          ports: [{ name: client, containerPort: 2379 }, { name: peer, containerPort: 2380 }]
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          command:
            - etcd
            - --name=$(POD)
            - --data-dir=/data/etcd
            - --listen-client-urls=http://0.0.0.0:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --advertise-client-urls=http://$(POD).etcd:2379
            - --initial-advertise-peer-urls=http://$(POD).etcd:2380
            - --initial-cluster={{ range $i := until (int .Values.replicas) }}{{ if $i }},{{ end }}etcd-{{ $i }}=http://etcd-{{ $i }}.etcd:2380{{ end }}
          readinessProbe: { httpGet: { path: /health, port: 2379 }, periodSeconds: 2 }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
