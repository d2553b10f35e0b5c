# snapshot-commit.yaml with small values and no snapshot: the deposed leader catches up from the log.
name: pysyncobj-snapshot-commit-control
summary: a deposed leader that catches up from the log rejects its uncommitted writes
system: ./long-log.yaml
clients: 9
timeout: 60s
keys: { count: 4 }
operations: [{ f: append }]
phases:
  - name: isolation
    until: { writes: 250 }
    script: [{ until: { writes: 20 }, fault: partition, shape: isolate-leader }]
  - name: return
    duration: 10s
    rate: 5/s
nemesis:
  script: [{ fault: slow-links, nodes: all, direction: both, latency: 10ms }]
check: [{ checker: linearizable, model: append-list }]
