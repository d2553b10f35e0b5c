# The load of 6557.yaml, without a partition.
name: nats-6557-control
summary: connected NATS servers serve reads that are at most slightly stale
system: ./nats-2.9.10-direct.yaml
clients: 12
duration: 30s
model: versioned-kv
keys: { count: 5, rotateAfterOps: 100000 }
operations:
  - { f: get, weight: 9 }
  - { f: put, weight: 1, value: unique, version: latest }
check: [{ checker: staleness, within: 1s }, { checker: stats }]
