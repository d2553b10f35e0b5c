# Clients insert a row if a query finds none. Without a unique index, at most one of them may succeed.
name: upsert
system:
  extends: ./system.yaml
  model: predicate
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_upsert (k varchar(128), v varchar(64), PRIMARY KEY (k, v))
  operations:
    insert:
      transaction: serializable
      requests:
        - { sql: "SELECT v FROM ww_upsert WHERE k = ${key}", rejected: "${count > 0 ? 'exists' : null}" }
        - { sql: "INSERT INTO ww_upsert VALUES (${key}, ${value})" }
rate: 200/s
clientsMax: 10
collisions: 20%
keys: { count: 1, rotateAfterOps: 4 }
operations: [{ f: insert }]
nemesis: default
check: [{ checker: predicate }]
