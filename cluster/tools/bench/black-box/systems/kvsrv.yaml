system: kvsrv
extends: ./base.yaml
nodes: 1
# It has no disk, so it does not survive a kill.
survives: [pause, partition, lose-messages, slow-links]
model: versioned-kv
operations: [get, put]
variants:
  model:
    versioned-kv: {}
    mutex: { model: mutex, operations: [acquire, release] }
    fenced-lock: { model: fenced-lock, operations: [acquire, release, write, read] }
