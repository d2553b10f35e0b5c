# A paused primary resumes while nobody holds the leader lock. It takes the lock without comparing timelines, and the
# other nodes rewind to it. Not confirmed by the maintainers. stale-primary.md is a report for them.
name: patroni-stale-primary
summary: in strict synchronous mode, a deposed primary takes over again and discards its successor's commits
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
    # A clean shutdown releases the lock. No standby is registered as synchronous yet, so none takes it.
    - { until: { writes: 3 }, fault: kill, signal: SIGTERM, nodes: event-node }
    - { heal: pause }
    - { until: { log: the leader with the lock }, heal: kill }
check: [{ checker: linearizable, model: append-list }, { checker: stats, okAtLeast: 10 }]
