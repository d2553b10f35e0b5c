# Overlapping process, network and clock faults, and power losses while a node takes a snapshot or defragments.
name: etcd-mixed
system: ../current.yaml
duration: 75s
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
  quiet: { first: 3s, last: 5s }
  overlap: true
  faults:
    - { fault: partition, shape: [isolate, bridge, one-way], every: 25s..40s, for: 6s..10s }
    - { fault: kill, nodes: random, every: 30s..40s, for: 9s }
    - { fault: pause, nodes: random, every: 25s..40s, for: 4s..9s }
    - { fault: clock, nodes: random, offset: -90s..90s, every: 15s, for: 5s }
    - { fault: lossy-links, loss: 5%..20%, every: 25s, for: 3s }
    - { fault: clog, drain: 100ms..500ms, every: 25s, for: 1s..3s }
    - { fault: power-loss, when: { log: saved snapshot|defragmenting }, nodes: event-node, every: 25s, for: 5s }
check:
  - { checker: linearizable, model: versioned-kv }
  - { checker: stats }
