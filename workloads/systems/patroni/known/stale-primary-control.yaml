# stale-primary.yaml with a crash instead of the clean shutdown. The successor keeps the lock, so the old primary steps down.
name: patroni-stale-primary-control
summary: a deposed primary steps down while its successor holds the leader lock
system: ../system.yaml
clients: 10
clientsMax: 10
rate: 50/s
model: append-list
keys: { count: 3 }
operations: [{ f: append, weight: 4, value: unique }, { f: read }]
phases:
  - { name: failover, until: restart, duration: 3m }
  - { name: recovery, until: { writes: 100 }, duration: 2m }
nemesis:
  script:
    - { until: { writes: 50 }, fault: pause, nodes: leader }
    - { until: { log: promoted self to leader } }
    - { until: { writes: 3 }, fault: kill, nodes: event-node }
    - { heal: pause }
    - { until: { log: "[Dd]emot(ed|ing) self" }, heal: kill }
check: [{ checker: linearizable, model: append-list }, { checker: stats, okAtLeast: 10 }]
