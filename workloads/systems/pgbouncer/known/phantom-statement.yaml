# Serialization failures abort pipelines, so this needs no fault. phantom-statement.md has the analysis.
name: pgbouncer-phantom-statement
summary: after a failed pipeline, PgBouncer uses a statement that it never prepared
system: ./small-cache.yaml
model: list-append
duration: 15s
clients: 6
keys: { count: 3, rotateAfterOps: 50 }
operations: [{ f: txn }]
check:
  - { checker: transactions, consistency: serializable }
  - { checker: logs, defaults: false, patterns: ['prepared statement "PGBOUNCER_\d+" does not exist'] }
