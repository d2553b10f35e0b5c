# A query by a secondary index must find a whole row after its insert, and no row after its delete.
name: delete
system:
  extends: ./system.yaml
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_delete (id varchar(192) PRIMARY KEY, email varchar(192) UNIQUE)
  journeys:
    row:
      - { name: put, args: { id: unique }, sql: "INSERT INTO ww_delete VALUES (${key + value.id}, ${key + value.id})" }
      - { name: found, readOnly: true, sql: &find "SELECT * FROM ww_delete WHERE email = ${key + put.id}", value: "${rows}" }
      - { name: remove, sql: "DELETE FROM ww_delete WHERE id = ${key + put.id}" }
      - { name: gone, final: true, sql: *find, value: "${rows}" }
rate: 200/s
operations: [{ f: put }, { f: found }, { f: remove }, { f: gone }]
nemesis: default
check:
  - { name: row-is-whole, f: found, rule: "${result.length === 1 && result[0].id === result[0].email}" }
  - { name: row-is-gone, f: gone, rule: "${result.length === 0}" }
