# stale-primary.yaml with a crash instead of the pause. A control cannot keep the pause, because the successor's lock can also
# disappear by itself when the old primary's node resumes.
name: patroni-stale-primary-control
summary: a primary that crashed does not take over again, although nobody holds the leader lock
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
    - { until: { writes: 50 }, fault: kill, nodes: leader, id: crash }
    - { until: { log: promoted self to leader } }
    - { until: { writes: 3 }, fault: kill, signal: SIGTERM, nodes: event-node, id: shutdown }
    - { heal: crash }
    - { until: { log: not the healthiest node }, heal: shutdown }
check: [{ checker: linearizable, model: append-list }, { checker: stats, okAtLeast: 10 }]
