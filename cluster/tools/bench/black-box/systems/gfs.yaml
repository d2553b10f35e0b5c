# Every node is a chunkserver and a replica of the master. The leader request finds the master.
system: gfs
extends: ./replicated.yaml
nodes: 5
model: records
operations: [append, write, read, read-tail, create, delete, stat]
timeouts: { operation: 3s }
env: { SNAPSHOT_ENTRIES_MAX: "${variant.snapshotEntriesMax}" }
variants:
  snapshotEntriesMax: [1000, 20]
