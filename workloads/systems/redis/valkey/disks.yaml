# Failing disks and torn writes.
name: valkey-disks
system: ../valkey.yaml
rate: 100/s
clientsMax: 10
keys: { count: 20, rotateAfterOps: 100 }
operations: [{ f: append, weight: 4, value: unique }, { f: read }]
nemesis:
  sequential: true
  faults:
    - { fault: disk, nodes: leader, kind: [full, stall], for: 3s }
    - { fault: disk, nodes: leader, kind: [write-errors, flush-errors], for: 3s }
    - { fault: power-loss, nodes: all, survives: [prefix, torn], for: 1s }
check:
  - { checker: linearizable, model: append-list }
  - { checker: stats }
