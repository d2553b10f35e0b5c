# Failing disks and torn writes, and then a flipped bit on one node.
name: etcd-disks
system: ../current.yaml
rate: 100/s
clientsMax: 10
keys: { count: 20, rotateAfterOps: 100 }
operations:
  - { f: get, weight: 100 }
  - { f: put, weight: 100, value: unique, version: latest }
  - { f: revision }
  - { f: compact }
  - { f: defragment }
nemesis:
  sequential: true
  faults:
    - { fault: disk, nodes: leader, kind: [full, stall], for: 3s }
    - { fault: disk, nodes: leader, kind: [write-errors, flush-errors], for: 3s }
    - { fault: power-loss, nodes: all, survives: [prefix, torn], for: 1s }
    - { fault: disk, kind: rot, files: ["*.wal", db], for: 1s }
    - { fault: kill, nodes: all, for: 1s }
check:
  - { checker: linearizable, model: versioned-kv }
  - { checker: stats }
