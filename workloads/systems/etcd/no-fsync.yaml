# etcd never syncs. Its data survives a kill, but not a power loss.
extends: ./known/etcd-3.4.23.yaml
summary: etcd with --unsafe-no-fsync
env: { ETCD_UNSAFE_NO_FSYNC: "true" } # etcd reads each flag from such a variable too.
survives: [kill, pause, partition, lose-messages, slow-links]
