# Every acknowledged insert must survive. Reads may be stale until the faults have ended.
name: set
system:
  extends: ./system.yaml
  model: set
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_set (k varchar(128), v varchar(64), PRIMARY KEY (k, v))
  operations:
    add: { sql: "INSERT INTO ww_set VALUES (${key}, ${value})" }
    read: { sql: "SELECT v FROM ww_set WHERE k = ${key}", value: "${rows.map((row) => row.v)}" }
keys: { count: 4, rotateAfterOps: 500 }
operations: [{ f: add, weight: 9 }, { f: read }]
nemesis: default
check: [{ checker: set-full }]
