system: raft-kv
extends: ./replicated.yaml
model: versioned-kv
operations: [get, put]
env:
  SNAPSHOT_ENTRIES_MAX: "${variant.snapshotEntriesMax}"
  BATCH_ENTRIES_MAX: "${variant.batchEntriesMax}"
  LEASE_READS: "${variant.leaseReads}"
variants:
  nodes: [3, 5]
  snapshotEntriesMax: [1000, 20]
  batchEntriesMax: [128, 2]
  leaseReads: [false, true]
  model:
    versioned-kv: {}
    append-list: { model: append-list, operations: [append, read] }
    mutex: { model: mutex, operations: [acquire, release] }
    fenced-lock: { model: fenced-lock, operations: [acquire, release, write, read] }
