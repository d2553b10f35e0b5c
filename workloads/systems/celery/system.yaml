# Celery 5.6.3 with RabbitMQ, publisher confirms and late acknowledgements. The promise: a published task runs at least
# once, and a worker reconnects to its broker. https://docs.celeryq.dev/en/v5.6.3/userguide/tasks.html
system: celery
summary: immediate, delayed and chained tasks in Celery
compose: ./compose.yaml
entry: api:8080
standIns:
  ledger: { routes: { done: { http: POST /done, value: "${body.ref}", atMostOnce: false } } }
operations:
  now: { args: { ref: unique }, http: "POST /now/${value.ref}", effects: { done: "${value.ref}" } }
  later: { args: { ref: unique }, http: "POST /later/${value.ref}", effects: { done: "${value.ref}" } }
  chain: { args: { ref: unique }, http: "POST /chain/${value.ref}", effects: { done: "${value.ref}" } }
drained:
  in: rabbitmq
  run: rabbitmqctl -q list_queues name messages | awk '$1 == "celery" { print $2 }'
  expect: "0"
timeouts: { call: 1s, drain: 45s, recovery: 60s, start: 120s, restart: 90s }
