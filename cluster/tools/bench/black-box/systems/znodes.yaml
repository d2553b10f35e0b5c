system: znodes
extends: ./replicated.yaml
model: znodes
# Followers serve reads.
consistency: session
operations:
  [get, sync-get, watch, create, create-ephemeral, create-sequential, set, delete, move-session, drop-session]
timeouts: { operation: 2s }
env: { SNAPSHOT_ENTRIES_MAX: "${variant.snapshotEntriesMax}" }
variants:
  snapshotEntriesMax: [1000, 20]
  nodes: [3, 5]
