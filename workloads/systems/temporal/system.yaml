# The promise: each started workflow runs to completion, and gets each signal once. https://docs.temporal.io/workflow-execution
# conda-forge has only the development server, which runs all of Temporal's services in one process on SQLite.
system: temporal
summary: Temporal 1.31.0 with a client and a worker of the TypeScript SDK 1.28.0
compose: ./compose.yaml
entry: api:8080
rate: 5/s
services: { temporal: { survives: [kill] } }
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
  in: temporal
  run: temporal workflow count --address 127.0.0.1:7233 --query 'ExecutionStatus="Running"'
  expect: "Total: 0"
# A long poll whose response is lost lasts 70 s.
timeouts: { drain: 90s, recovery: 80s }
