# Two writes replace the same version: https://github.com/nats-io/nats-server/issues/4320
#
# The leader checks that a write names the latest version before it replicates the write, but not when it applies the write.
# Writes that arrive together therefore all pass the check. Fixed in 2.9.21.
name: nats-4320
summary: the NATS key-value store accepts several writes that replace the same version
system: ./nats-2.9.10.yaml
clients: 10
keys: { count: 5, rotateAfterOps: 300 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
phases: [{ name: load, until: { writes: 2000 }, duration: 3m }]
check: [{ checker: linearizable, model: versioned-kv }]
