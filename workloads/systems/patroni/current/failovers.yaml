# The primary is isolated, and its successor loses power just as it is promoted. The old primary returns at that moment.
name: patroni-failovers
system: ../system.yaml
duration: 150s
clients: 6
clientsMax: 6
rate: 100/s
model: append-list
keys: { count: 4, rotateAfterOps: 300 }
operations: [{ f: append, value: unique }, { f: read }]
nemesis:
  script:
    - { until: { writes: 100 }, fault: partition, shape: isolate-leader }
    - { until: { log: promoted self to leader }, after: 0s..3s, fault: power-loss, nodes: event-node }
    - { heal: partition }
    - { after: 1s, heal: power-loss }
check: [{ checker: linearizable, model: append-list }, { checker: recovery }, { checker: stats }]
