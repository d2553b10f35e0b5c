# The load of 6557.yaml, without a partition.
name: nats-6557-control
summary: connected NATS servers serve reads that are at most slightly stale
system: ./nats-2.9.10-direct.yaml
clients: 12
duration: 30s
# The writes are unconditional, because this release has a bug in conditional ones (4320.yaml).
model: register
keys: { count: 5, rotateAfterOps: 100000 }
operations:
  - { f: read, weight: 9 }
  - { f: write, weight: 1, value: unique }
check: [{ checker: staleness, within: 1s }, { checker: stats }]
