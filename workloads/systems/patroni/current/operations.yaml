# One fault after the other, from the families that the default run leaves out.
name: patroni-operations
system: ../system.yaml
clients: 6
clientsMax: 6
rate: 100/s
model: append-list
keys: { count: 4, rotateAfterOps: 300 }
operations: [{ f: append, value: unique }, { f: read }]
nemesis:
  sequential: true
  faults:
    - { fault: kill, signal: SIGTERM, nodes: leader, for: 1s..5s }
    - { fault: admin, order: switchover, nodes: leader, for: 1s }
    - { fault: clock, nodes: [leader, majority], offset: [-90s, 90s], for: 6s }
    - { fault: lossy-links, nodes: all, direction: both, loss: 5%..20%, for: 6s }
    - { fault: clog, nodes: leader, until: failover, for: 45s }
    - { fault: power-loss, nodes: majority, survives: [none, torn], for: 1s }
    - { fault: disk, nodes: leader, kind: [full, stall, flush-errors], for: 8s }
    - { fault: disk, nodes: follower, kind: rot, files: "own/pg_wal/0*", for: 1s }
check: [{ checker: linearizable, model: append-list }, { checker: recovery }, { checker: stats }]
