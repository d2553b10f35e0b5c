# The database must never generate the same ID twice.
name: unique-ids
system:
  extends: ./system.yaml
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_ids (token varchar(192) PRIMARY KEY, id serial)
  operations:
    generate:
      args: { token: unique }
      transaction: true
      requests:
        - { sql: "INSERT INTO ww_ids (token) VALUES (${key + value.token})" }
        - { sql: "SELECT id FROM ww_ids WHERE token = ${key + value.token}", value: "${rows[0].id}" }
keys: { count: 1 }
operations: [{ f: generate }]
nemesis: default
check: [{ checker: unique-ids }]
