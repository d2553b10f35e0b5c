# A campaign samples these variants. Serializable reads may be stale, and the campaign's report shows that they are the cause.
#   whitewater run variants.yaml --variant reads=serializable,nodes=5
extends: ./system.yaml
system: etcd-variants
summary: etcd in several configurations
env: { ETCD_SNAPSHOT_COUNT: "${variant.snapshots}" } # etcd reads each flag from such a variable too.
variants:
  nodes: [3, 5]
  snapshots: [100000, 100]
  reads:
    linearizable: {}
    serializable: { operations: { get: { body: { serializable: true } } } }
