# Every node runs the coordinator and all sites. The leader request finds the coordinator.
system: two-phase-commit
extends: ./replicated.yaml
model: list-append
operations: [txn]
timeouts: { operation: 2s }
env: { SNAPSHOT_ENTRIES_MAX: "${variant.snapshotEntriesMax}" }
variants:
  snapshotEntriesMax: [1000, 20]
  nodes: [3, 5]
  model:
    list-append: {}
    rw-register: { model: rw-register }
    bank: { model: bank, operations: [transfer, read] }
