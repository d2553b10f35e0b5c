# Each writer writes one row, and each reader reads several. No two readers may see two writes in opposite orders.
name: long-fork
system:
  extends: ./system.yaml
  model: rw-register
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_long_fork (k varchar(128) PRIMARY KEY, v text)
  operations:
    txn:
      transaction: repeatable-read
      steps:
        r: { sql: "SELECT v FROM ww_long_fork WHERE k = ${key}", value: "${rows[0]?.v}" }
        w:
          - { name: updated, sql: "UPDATE ww_long_fork SET v = ${value} WHERE k = ${key}", value: "${count}" }
          - { if: "${updated === 0}", sql: "INSERT INTO ww_long_fork VALUES (${key}, ${value})" }
keys: { count: 3, rotateAfterOps: 12 }
operations: [{ f: txn, shape: write, length: 1 }, { f: txn, shape: read, length: 6 }]
nemesis: default
check: [{ checker: transactions, consistency: snapshot-isolation }]
