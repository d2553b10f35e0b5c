extends: ../../../../../workloads/systems/etcd-lock/system.yaml
image: { conda: [etcd=3.4.3] }
