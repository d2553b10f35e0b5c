# Transactions on different nodes lose updates: https://github.com/mariadb-corporation/galera/issues/618
#
# Each client uses a different node. It reads a row and then updates it in the same transaction, at REPEATABLE READ. Galera's
# manual said that only the first of two transactions that read the same version commits, but both commit.
name: mariadb-618
summary: Galera commits transactions that replace the same version of a row on different nodes
system: ./mariadb-10.11-unlocked.yaml
clients: 3
model: versioned-kv
keys: { count: 1, rotateAfterOps: 300 }
operations: [{ f: get }, { f: put, value: unique, version: latest }]
phases: [{ name: load, until: { writes: 1500 }, duration: 3m }]
check: [{ checker: conditional-writes }, { checker: stats }]
