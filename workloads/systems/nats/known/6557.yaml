# Clients may not read their own writes: https://github.com/nats-io/nats-server/issues/6557
#
# Any server serves key-value reads from its local state, even when it is isolated. Reads that lag by a few milliseconds are
# normal without any fault, so the check counts only reads that are more than a second stale.
name: nats-6557
summary: an isolated NATS server serves stale reads
system: ./nats-2.9.10-direct.yaml
clients: 12
duration: 30s
model: versioned-kv
keys: { count: 5, rotateAfterOps: 100000 }
operations:
  - { f: get, weight: 9 }
  - { f: put, weight: 1, value: unique, version: latest }
nemesis:
  quiet: { first: 2s, last: 2s }
  faults: [{ fault: partition, shape: isolate-leader, every: 9s, for: 5s }]
check: [{ checker: staleness, within: 1s }, { checker: stats }]
