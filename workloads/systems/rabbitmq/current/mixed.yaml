# Overlapping network and clock faults, with power losses that tear writes, and a flipped bit in a queue's log.
name: rabbitmq-mixed
system: ../current.yaml
duration: 120s
clients: 6
clientsMax: 6
rate: 100/s
model: queue
keys: { count: 2 }
operations: [{ f: enqueue, value: unique, weight: 3 }, { f: dequeue, weight: 2 }]
nemesis:
  overlap: true
  quiet: { first: 3s, last: 15s }
  faults:
    - { fault: partition, shape: [isolate, bridge, one-way], every: 30s..45s, for: 5s..15s }
    - { fault: lossy-links, nodes: all, direction: both, loss: 5%..20%, every: 40s, for: 5s }
    - { fault: clog, every: 40s, for: 2s..8s }
    - { fault: clock, offset: [-90s, 90s], every: 40s, for: 8s }
    - { fault: pause, when: { log: "candidate -> leader|detected a new leader" }, nodes: event-node, every: 25s, for: 1s..6s }
    - { at: 85s, fault: disk, kind: rot, files: "*.wal", for: 1s }
    # Last, because a node can need minutes to start.
    - { at: 100s, fault: power-loss, nodes: [majority, all], survives: [none, torn], for: 1s }
check: [{ checker: queue, delivery: at-least-once }, { checker: stats }]
