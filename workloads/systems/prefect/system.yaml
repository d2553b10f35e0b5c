# Prefect 3.6.23's server with PostgreSQL. The promise: acknowledged writes and accepted states last, and an idempotency
# key creates one flow run. https://docs.prefect.io/v3/api-ref/rest-api
system: prefect
summary: Prefect's variables and flow runs on PostgreSQL
compose: ./compose.yaml
entry: prefect:4200
services:
  postgres: { survives: [kill] }
journeys:
  variable:
    - name: newVariable
      args: { name: unique }
      http: POST /api/variables/
      body: { name: "${value.name}", value: new }
      eventually: { http: "GET /api/variables/name/${value.name}", expect: "${body.value === 'new'}" }
    - name: updateVariable
      args: { value: unique }
      http: PATCH /api/variables/name/${newVariable.name}
      body: "${value}"
      eventually: { http: "GET /api/variables/name/${newVariable.name}", expect: "${body.value === value.value}" }
  flowRun:
    - name: newFlow
      args: { name: unique }
      http: POST /api/flows/
      body: "${value}"
      value: ${body.id}
      eventually: { http: "GET /api/flows/name/${value.name}", expect: "${body.name === value.name}" }
    - name: newRun
      args: { name: unique }
      http: POST /api/flow_runs/
      body: { name: "${value.name}", idempotency_key: "${value.name}", flow_id: "${newFlow}" }
      idempotent: true
      value: ${body.id}
      eventually: { http: "GET /api/flow_runs/${result}", expect: "${body.name === value.name}", mayBeUnchecked: true }
    - name: startRun
      http: POST /api/flow_runs/${newRun}/set_state
      body: { state: { type: RUNNING } }
      ok: "${body.status === 'ACCEPT'}"
      eventually: { http: "GET /api/flow_runs/${newRun}", part: state, expect: "${body.state_type === 'RUNNING' && body.run_count === 1}" }
check:
  - name: one run for each key
    in: postgres
    run: psql -Atc 'SELECT name FROM flow_run GROUP BY name HAVING count(*) > 1'
    expect: empty
  - name: runs agree with their states
    in: postgres
    run: psql -Atc 'SELECT r.name FROM flow_run r LEFT JOIN flow_run_state s ON s.id = r.state_id WHERE s.type IS DISTINCT FROM r.state_type'
    expect: empty
timeouts: { drain: 3s, start: 180s, restart: 120s }
