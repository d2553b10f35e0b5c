# Clients may not read their own writes: https://github.com/nats-io/nats-server/issues/6557
#
# Any server serves key-value reads from its local state, even when it is isolated. Reads that lag by a few milliseconds are
# normal without any fault, so the check counts only reads that are more than a second stale.
name: nats-6557
summary: an isolated NATS server serves stale reads
system: ./nats-2.9.10-direct.yaml
clients: 12
# The writes are unconditional, because this release has a bug in conditional ones (4320.yaml).
model: register
keys: { count: 5, rotateAfterOps: 100000 }
operations:
  - { f: read, weight: 9 }
  - { f: write, weight: 1, value: unique }
nemesis:
  sequential: true
  faults: [{ fault: partition, shape: isolate-leader, until: failover, for: 30s }]
check: [{ checker: staleness, within: 1s }, { checker: stats }]
