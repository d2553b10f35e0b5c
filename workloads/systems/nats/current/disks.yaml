# Failing disks and torn writes, and then a flipped bit on one node.
name: nats-disks
system: ../current.yaml
rate: 100/s
clientsMax: 10
model: versioned-kv
keys: { count: 20, rotateAfterOps: 100 }
operations: [{ f: get }, { f: put, value: unique, version: latest }]
nemesis:
  sequential: true
  faults:
    - { fault: disk, nodes: leader, kind: [full, stall], for: 3s }
    - { fault: disk, nodes: leader, kind: [write-errors, flush-errors], for: 3s }
    - { fault: power-loss, nodes: all, survives: [prefix, torn], for: 1s }
    - { fault: disk, kind: rot, files: "*.blk", for: 1s }
    - { fault: kill, nodes: all, for: 1s }
check:
  - { checker: conditional-writes }
  - { checker: staleness, versionsMax: 0, settled: 1s }
  - { checker: stats }
