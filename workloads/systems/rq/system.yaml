# RQ 2.4.1 with a Redis that syncs every write. The promise: an enqueued job with retries left runs at least once, also
# if its worker dies. https://python-rq.org/docs/exceptions/ and "reliable queue pattern" in RQ's CHANGES.md.
system: rq
summary: immediate, scheduled and dependent jobs in RQ
compose: ./compose.yaml
entry: api:8080
standIns:
  ledger: { routes: { done: { http: POST /done, value: "${body.ref}", atMostOnce: false } } }
operations:
  now: { args: { ref: unique }, http: "POST /now/${value.ref}", effects: { done: "${value.ref}" } }
  later: { args: { ref: unique }, http: "POST /later/${value.ref}", effects: { done: "${value.ref}" } }
  chain: { args: { ref: unique }, http: "POST /chain/${value.ref}", effects: { done: "${value.ref}" } }
services:
  redis: { survives: [kill] }
drained:
  in: redis
  run: redis-cli llen rq:queue:default; redis-cli llen rq:queue:default:intermediate; redis-cli zcard rq:wip:default; redis-cli zcard rq:scheduled:default
  expect: "0\n0\n0\n0"
# RQ has fixed waits of a minute for abandoned jobs, for the scheduler's lock, and at most between reconnections.
timeouts: { call: 1s, drain: 100s, recovery: 70s }
