extends: ../../../../../workloads/systems/etcd-watch/system.yaml
image: [{ packages: [etcd-server], suite: bookworm }]
