# One fault after the other, from the families that the default run leaves out.
name: mariadb-operations
system: ../current.yaml
clients: 6
clientsMax: 6
rate: 200/s
model: append-list
keys: { count: 4, rotateAfterOps: 300 }
operations: [{ f: append, value: unique }, { f: read }]
nemesis:
  sequential: true
  faults:
    - { fault: kill, signal: SIGTERM, for: 1s..5s } # The node leaves the cluster and joins it again.
    - { fault: clock, nodes: [random, majority], offset: [-90s, 90s], for: 6s }
    - { fault: lossy-links, nodes: all, direction: both, loss: 5%..20%, for: 6s }
    - { fault: clog, for: 4s..10s }
    - { fault: partition, shape: [bridge, one-way], for: 8s..20s }
    - { fault: power-loss, survives: torn, for: 12s }
    - { fault: disk, kind: [stall, flush-errors], for: 8s }
    - { fault: disk, kind: rot, files: galera.cache, for: 1s }
check: [{ checker: linearizable, model: append-list }, { checker: recovery }, { checker: stats }]
