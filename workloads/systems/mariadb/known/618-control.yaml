# The load of 618.yaml, but with locking reads (SELECT ... FOR UPDATE).
name: mariadb-618-control
summary: Galera commits only one of the transactions that lock the same row version on different nodes
system: ./mariadb-10.11.yaml
clients: 3
model: versioned-kv
keys: { count: 1, rotateAfterOps: 300 }
operations: [{ f: get }, { f: put, value: unique, version: latest }]
phases: [{ name: load, until: { writes: 1500 }, duration: 3m }]
check: [{ checker: conditional-writes }, { checker: stats }]
