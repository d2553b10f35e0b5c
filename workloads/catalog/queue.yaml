# Every message must be delivered exactly once, in any order.
name: queue
system:
  extends: ./system.yaml
  model: queue
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_queue (k varchar(128), v varchar(64), PRIMARY KEY (k, v))
  operations:
    enqueue: { sql: "INSERT INTO ww_queue VALUES (${key}, ${value})" }
    dequeue:
      transaction: serializable
      requests:
        - name: head
          sql: SELECT v FROM ww_queue WHERE k = ${key} ORDER BY v LIMIT 1
          rejected: "${count === 0 ? 'empty' : null}"
          value: ${rows[0].v}
        - { sql: "DELETE FROM ww_queue WHERE k = ${key} AND v = ${head}", value: "${head}" }
rate: 200/s
clientsMax: 10
collisions: 20%
keys: { count: 2 }
operations: [{ f: enqueue }, { f: dequeue, weight: 2 }]
nemesis: default
check: [{ checker: queue, order: any }]
