extends: ../../../../../../workloads/systems/etcd/system.yaml
image: { conda: [etcd=3.4.3] }
# The manual advises a low threshold, because a short run would otherwise never take a snapshot.
env: { ETCD_SNAPSHOT_COUNT: "500" }
