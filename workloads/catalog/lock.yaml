# A lock must never have two holders.
name: lock
system:
  extends: ./system.yaml
  model: mutex
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_lock (k varchar(128) PRIMARY KEY)
  operations:
    acquire:
      - { sql: "SELECT k FROM ww_lock WHERE k = ${key}", rejected: "${count > 0 ? 'held' : null}" }
      - { sql: "INSERT INTO ww_lock VALUES (${key})" }
    release: { sql: "DELETE FROM ww_lock WHERE k = ${key}", rejected: "${count === 0 ? 'not-held' : null}" }
rate: 200/s
collisions: 20%
heldLocks: 2
keys: { count: 4, rotateAfterOps: 10 }
operations: [{ f: acquire }]
nemesis: default
check: [{ checker: linearizable, model: mutex }]
