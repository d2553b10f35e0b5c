# Transactions read lists and append to them, as in Elle. Set both levels to what your database promises.
name: append
system:
  extends: ./system.yaml
  model: list-append
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_append (k varchar(128) PRIMARY KEY, v text)
  operations:
    txn:
      transaction: serializable
      steps:
        r: { sql: "SELECT v FROM ww_append WHERE k = ${key}", value: "${rows[0]?.v.split(',')}" }
        append:
          - { name: updated, sql: "UPDATE ww_append SET v = concat(v, ',', trim(${value})) WHERE k = ${key}", value: "${count}" }
          - { if: "${updated === 0}", sql: "INSERT INTO ww_append VALUES (${key}, ${value})" }
keys: { count: 10, rotateAfterOps: 60 }
operations: [{ f: txn, length: 1..4 }]
nemesis: default
check: [{ checker: transactions, consistency: serializable }]
