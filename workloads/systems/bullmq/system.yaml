# The promise: each accepted job runs at least once, and a parent runs after its children.
# https://docs.bullmq.io/
system: bullmq
summary: BullMQ 6.9.0 on PostgreSQL, with an API and a worker
compose: ./compose.yaml
entry: api:8080
rate: 10/s
services: { postgres: { survives: [kill] } }
operations:
  add:
    args: { ref: unique, route: [add, delay] }
    http: POST /${value.route}/${value.ref}
    eventually: { http: "GET /result/${value.ref}", expect: "${body.result === 1}" }
  flow:
    args: { ref: unique }
    http: POST /flow/${value.ref}
    eventually: { http: "GET /result/${value.ref}", expect: "${body.result === 3}" }
drained:
  in: postgres
  run: psql -Atc "SELECT count(*) FROM bullmq.job WHERE state NOT IN ('completed', 'failed')"
  expect: "0"
timeouts: { drain: 30s }
