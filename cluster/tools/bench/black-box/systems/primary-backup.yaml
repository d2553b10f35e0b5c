system: primary-backup
extends: ./replicated.yaml
roles:
  arbiter: { nodes: 1, needs: all }
  server: { nodes: 2, needs: any }
entry: server
model: versioned-kv
operations: [get, put]
variants:
  model:
    versioned-kv: {}
    append-list: { model: append-list, operations: [append, read] }
    mutex: { model: mutex, operations: [acquire, release] }
    fenced-lock: { model: fenced-lock, operations: [acquire, release, write, read] }
