# Moves the primary role with FAILOVER while the links are slow.
name: valkey-failover
system: ../valkey.yaml
duration: 45s
rate: 100/s
clientsMax: 10
keys: { count: 20, rotateAfterOps: 100 }
operations: [{ f: append, weight: 4, value: unique }, { f: read }]
nemesis:
  overlap: true
  faults:
    - { fault: admin, order: hand-over, nodes: leader, every: 5s, for: 1s }
    - { fault: slow-links, nodes: all, delayUpTo: 100ms, every: 10s, for: 5s }
check:
  - { checker: linearizable, model: append-list }
  - { checker: stats }
