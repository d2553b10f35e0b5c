register:
  read: { redis: "GET ${key}", value: "${body}" }
  write: { redis: "SET ${key} ${value}" }
  cas:
    transaction: true
    requests:
      - { redis: "WATCH ${key}" }
      - { redis: "GET ${key}", rejected: "${body === value[0] ? null : 'ErrVersion'}" }
      - { redis: "SET ${key} ${value[1]}" }
set:
  add: { redis: "SADD ${key} ${value}" }
  read: { redis: "SMEMBERS ${key}", value: "${body}" }
counter:
  add: { redis: "INCRBY ${key} ${value}" }
  read: { redis: "GET ${key}", value: "${Number(body)}" }
bank:
  transfer:
    transaction: true
    requests:
      - { redis: "HINCRBY ${key} ${value.from} ${-value.amount}" }
      - { redis: "HINCRBY ${key} ${value.to} ${value.amount}" }
  read:
    redis: HGETALL ${key}
    value: "${Object.fromEntries(body.flatMap((name, at) => (at % 2 ? [] : [[name, Number(body[at + 1])]])))}"
append:
  txn:
    steps:
      r: { redis: "LRANGE ${key} 0 -1", value: "${body}" }
      append: { redis: "RPUSH ${key} ${value}" }
long-fork:
  txn:
    steps:
      r: { redis: "GET ${key}", value: "${body}" }
      w: { redis: "SET ${key} ${value}" }
monotonic:
  increment: { redis: "HINCRBY ${key} ${value} 1", value: "${body}" }
  read: { redis: "HMGET ${key} a b c", value: "${{ a: body[0], b: body[1], c: body[2] }}" }
sequential:
  txn:
    steps:
      r: { redis: "GET ${key}", value: "${body}" }
      w: { redis: "SET ${key} ${value}" }
comments:
  add: { redis: "SADD ${key} ${value}" }
  read: { redis: "SMEMBERS ${key}", value: "${body}" }
upsert:
  insert: { redis: "SETNX ${key} ${value}", rejected: "${body === 0 ? 'exists' : null}" }
delete:
  row:
    - { name: put, args: { id: unique }, redis: "HSET ${key + value.id} id ${value.id} email ${value.id}" }
    - name: found
      readOnly: true
      redis: &find HMGET ${key + put.id} id email
      value: &rows "${body.some(Boolean) ? [{ id: body[0], email: body[1] }] : []}"
    - { name: remove, redis: "DEL ${key + put.id}" }
    - { name: gone, final: true, redis: *find, value: *rows }
unique-ids:
  generate: { readOnly: false, redis: "INCR ${key}", value: "${body}" }
queue:
  enqueue: { redis: "RPUSH ${key} ${value}" }
  dequeue: { redis: "LPOP ${key}", rejected: "${body === null ? 'empty' : null}", value: "${body}" }
lock:
  acquire: { redis: "SETNX ${key} held", rejected: "${body === 0 ? 'held' : null}" }
  release: { redis: "DEL ${key}", rejected: "${body === 0 ? 'not-held' : null}" }
semaphore:
  acquire:
    transaction: true
    requests:
      - { redis: "WATCH ${key}" }
      - { redis: "SCARD ${key}", rejected: "${body >= 2 ? 'held' : null}" }
      - { redis: "SADD ${key} ${value}" }
  release: { redis: "SREM ${key} ${value}", rejected: "${body === 0 ? 'not-held' : null}" }
