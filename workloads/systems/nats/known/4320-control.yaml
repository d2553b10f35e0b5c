# The load of 4320.yaml on one server, which replicates nothing.
name: nats-4320-control
summary: a single-server NATS key-value store accepts one write per version
system: ./nats-2.9.10.yaml
nodes: 1
clients: 10
keys: { count: 5, rotateAfterOps: 300 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
phases: [{ name: load, until: { writes: 2000 }, duration: 3m }]
check: [{ checker: linearizable, model: versioned-kv }]
