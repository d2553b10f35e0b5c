# A paused primary resumes while nobody holds the leader lock. It takes the lock without comparing timelines, and the
# other nodes rewind to it. Not confirmed by the maintainers. stale-primary.md is a report for them.
name: patroni-stale-primary
summary: in strict synchronous mode, a deposed primary takes over again and discards its successor's commits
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
    # A clean shutdown releases the lock. No standby is registered as synchronous yet, so none takes it.
    - { until: { writes: 3 }, fault: kill, signal: SIGTERM, nodes: event-node }
    - { heal: pause }
    - { after: 8s, heal: kill }
check: [{ checker: linearizable, model: append-list }, { checker: stats, okAtLeast: 10 }]
