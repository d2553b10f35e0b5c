# A deposed leader catches up from a snapshot while its callers still wait. snapshot-commit.md has the analysis.
name: pysyncobj-snapshot-commit
summary: a node that receives a snapshot acknowledges writes that were never committed
system: ../system.yaml
clients: 9
timeout: 60s
keys: { count: 4 }
# A large snapshot takes longer to arrive.
operations: [{ f: append, size: 1kB }]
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
