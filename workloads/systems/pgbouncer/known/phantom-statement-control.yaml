# The same load, without evictions.
name: pgbouncer-phantom-statement-control
summary: failed pipelines do no harm if all statements fit into the cache
system: ./default-cache.yaml
model: list-append
duration: 15s
clients: 6
keys: { count: 3, rotateAfterOps: 50 }
operations: [{ f: txn }]
check:
  - { checker: transactions, consistency: serializable }
  - { checker: logs, defaults: false, patterns: ['prepared statement "PGBOUNCER_\d+" does not exist'] }
