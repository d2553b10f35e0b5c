# An isolated leader serves reads after its successor has committed writes. stale-leader.md has the analysis.
name: ovsdb-stale-leader
summary: a read-only transaction on the leader misses an acknowledged write
system: ./leader-reads.yaml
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
