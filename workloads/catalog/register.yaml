# Reads, writes and compare-and-set on single rows must be linearizable.
name: register
system:
  extends: ./system.yaml
  model: cas-register
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_register (k varchar(128) PRIMARY KEY, v text)
  operations:
    read: { sql: "SELECT v FROM ww_register WHERE k = ${key}", value: "${rows[0]?.v}" }
    write:
      transaction: true
      requests:
        - { name: updated, sql: "UPDATE ww_register SET v = ${value} WHERE k = ${key}", value: "${count}" }
        - { if: "${updated === 0}", sql: "INSERT INTO ww_register VALUES (${key}, ${value})" }
    cas:
      - { if: "${value[0] === null}", sql: "INSERT INTO ww_register VALUES (${key}, ${value[1]})" }
      - if: ${value[0] !== null}
        sql: UPDATE ww_register SET v = ${value[1]} WHERE k = ${key} AND v = ${value[0]}
        rejected: "${count === 0 ? 'ErrVersion' : null}"
keys: { count: 5, rotateAfterOps: 300 }
operations: [{ f: read, weight: 2 }, { f: write }, { f: cas, weight: 2 }]
nemesis: default
check: [{ checker: linearizable, model: cas-register }]
