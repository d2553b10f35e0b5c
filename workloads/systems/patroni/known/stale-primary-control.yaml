# stale-primary.yaml with a crash instead of the clean shutdown. The successor keeps the lock, so the old primary steps down.
name: patroni-stale-primary-control
summary: a deposed primary steps down while its successor holds the leader lock
system: ../system.yaml
clients: 10
clientsMax: 10
duration: 50s
rate: 50/s
model: append-list
keys: { count: 3 }
operations: [{ f: append, weight: 4, value: unique }, { f: read }]
nemesis:
  quiet: { first: 2s, last: 1s }
  script:
    - { fault: pause, nodes: leader }
    - { until: { log: promoted self to leader } }
    - { until: { writes: 3 }, fault: kill, nodes: event-node }
    - { heal: pause }
    - { after: 8s, heal: kill }
check: [{ checker: linearizable, model: append-list }, { checker: stats, okAtLeast: 10 }]
