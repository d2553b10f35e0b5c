# The load of 618.yaml, but with locking reads (SELECT ... FOR UPDATE).
name: mariadb-618-control
summary: Galera commits only one of the transactions that lock the same row version on different nodes
system: ./mariadb-10.11.yaml
clients: 3
duration: 15s
model: versioned-kv
keys: { count: 1, rotateAfterOps: 300 }
operations: [{ f: get }, { f: put, value: unique, version: latest }]
check: [{ checker: conditional-writes }, { checker: stats }]
