extends: ../../../../../workloads/systems/etcd-lock/fenced.yaml
image: { conda: [etcd=3.4.3] }
