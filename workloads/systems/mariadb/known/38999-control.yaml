# 38999.yaml with wsrep_sync_wait=15.
name: mariadb-38999-control
summary: with wsrep_sync_wait, Galera serves no stale reads
system: ../current.yaml
clients: 6
clientsMax: 6
model: append-list
keys: { count: 1, rotateAfterOps: 200 }
operations: [{ f: append, value: unique }, { f: read, weight: 3 }]
phases: [{ name: load, until: { writes: 1000 }, duration: 3m }]
check: [{ checker: linearizable, model: append-list }, { checker: stats, okAtLeast: 10 }]
