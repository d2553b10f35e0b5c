# At most two clients may hold a permit at once.
name: semaphore
system:
  extends: ./system.yaml
  model: semaphore
  permits: 2
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_semaphore (k varchar(128), v varchar(64), PRIMARY KEY (k, v))
  operations:
    acquire:
      transaction: serializable
      requests:
        - { sql: "SELECT v FROM ww_semaphore WHERE k = ${key}", rejected: "${count >= 2 ? 'held' : null}" }
        - { sql: "INSERT INTO ww_semaphore VALUES (${key}, ${value})" }
    release:
      sql: DELETE FROM ww_semaphore WHERE k = ${key} AND v = ${value}
      rejected: "${count === 0 ? 'not-held' : null}"
rate: 200/s
clientsMax: 10
collisions: 20%
keys: { count: 1, rotateAfterOps: 40 }
operations: [{ f: acquire }]
nemesis: default
check: [{ checker: semaphore, permits: 2 }]
