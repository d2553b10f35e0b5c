# A read must return the sum of the increments before it.
name: counter
system:
  extends: ./system.yaml
  model: counter
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_counter (k varchar(128) PRIMARY KEY, v int)
  operations:
    add:
      transaction: true
      requests:
        - { name: updated, sql: "UPDATE ww_counter SET v = v + ${value} WHERE k = ${key}", value: "${count}" }
        - { if: "${updated === 0}", sql: "INSERT INTO ww_counter VALUES (${key}, ${value})" }
    read: { sql: "SELECT v FROM ww_counter WHERE k = ${key}", value: "${rows[0]?.v ?? 0}" }
keys: { count: 4, rotateAfterOps: 200 }
operations: [{ f: add, weight: 3 }, { f: read }]
nemesis: default
check: [{ checker: counter }]
