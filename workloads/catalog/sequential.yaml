# Each operation is a transaction of its own. All must have one order that keeps the order of each client.
name: sequential
system:
  extends: ./system.yaml
  model: rw-register
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_sequential (k varchar(128) PRIMARY KEY, v text)
  operations:
    txn:
      transaction: serializable
      steps:
        r: { sql: "SELECT v FROM ww_sequential WHERE k = ${key}", value: "${rows[0]?.v}" }
        w:
          - { name: updated, sql: "UPDATE ww_sequential SET v = ${value} WHERE k = ${key}", value: "${count}" }
          - { if: "${updated === 0}", sql: "INSERT INTO ww_sequential VALUES (${key}, ${value})" }
keys: { count: 4, rotateAfterOps: 20 }
operations:
  - { f: txn, shape: write, length: 1, then: [{ f: txn, shape: read, length: 1 }] }
  - { f: txn, shape: read, length: 1 }
nemesis: default
check: [{ checker: transactions, consistency: strong-session-serializable }]
