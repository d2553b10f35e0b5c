extends: ../../../../../workloads/systems/etcd/system.yaml
image: { conda: [etcd=3.4.3] }
nodes: 1
