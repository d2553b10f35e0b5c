# Overlapping process, network and clock faults, and power losses while a node rewrites its log.
name: valkey-mixed
system: ../valkey.yaml
duration: 75s
rate: 100/s
clientsMax: 10
keys: { count: 20, rotateAfterOps: 100 }
operations: [{ f: append, weight: 4, value: unique }, { f: read }]
nemesis:
  quiet: { first: 3s, last: 5s }
  overlap: true
  faults:
    - { fault: partition, shape: [isolate, bridge, one-way], every: 25s..40s, for: 6s..10s }
    - { fault: kill, nodes: random, every: 30s..40s, for: 9s }
    - { fault: pause, nodes: random, every: 25s..40s, for: 4s..9s }
    - { fault: clock, nodes: random, offset: -90s..90s, every: 15s, for: 5s }
    - { fault: lossy-links, loss: 5%..20%, every: 25s, for: 3s }
    - { fault: clog, drain: 100ms..500ms, every: 25s, for: 1s..3s }
    - { fault: power-loss, when: { log: AOF rewrite|rewriting of AOF }, nodes: event-node, every: 25s, for: 1s }
check:
  - { checker: linearizable, model: append-list }
  - { checker: stats }
