# stale-leader.yaml with reads that also write, and therefore go through Raft.
name: ovsdb-stale-leader-control
summary: transactions that write are linearizable
system: ../system.yaml
duration: 35s
keys: { count: 1 }
timeout: 5s
groups:
  # A leader with an uncommitted write delays its reads, so the writes go through a follower.
  - { name: writers, node: follower, clientsMax: 1, rate: 5/s, operations: [{ f: add }] }
  - { name: readers, clients: 2, clientsMax: 2, rate: 20/s, operations: [{ f: read }] }
nemesis:
  faults: [{ fault: partition, shape: isolate-leader, every: 6s, for: 3500ms }]
check: [{ checker: linearizable, model: set }, { checker: stats, okAtLeast: 10 }]
