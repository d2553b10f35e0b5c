# Values only rise. No read may see one go back, and all reads must agree on the order of the increments.
name: monotonic
system:
  extends: ./system.yaml
  model: monotonic
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_monotonic (k varchar(128), name varchar(8), v int, PRIMARY KEY (k, name))
  operations:
    increment:
      transaction: serializable
      requests:
        - name: next
          sql: SELECT v FROM ww_monotonic WHERE k = ${key} AND name = ${value}
          value: ${(rows[0]?.v ?? 0) + 1}
        - { if: "${next === 1}", sql: "INSERT INTO ww_monotonic VALUES (${key}, ${value}, 0)" }
        - { sql: "UPDATE ww_monotonic SET v = ${next} WHERE k = ${key} AND name = ${value}", value: "${next}" }
    read:
      sql: SELECT name, v FROM ww_monotonic WHERE k = ${key}
      value: ${Object.fromEntries(rows.map((row) => [row.name, row.v]))}
keys: { count: 2, rotateAfterOps: 300 }
operations: [{ f: increment }, { f: read }]
nemesis: default
check: [{ checker: monotonic }]
