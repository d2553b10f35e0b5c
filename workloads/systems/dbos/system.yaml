# The promise: each enqueued workflow runs to completion, and its messages arrive exactly once.
# https://docs.dbos.dev/explanations/how-workflows-work
extends: ../bullmq/system.yaml
system: dbos
summary: DBOS 5.3.0 for TypeScript, with a client and an executor
compose: ./compose.yaml
drained:
  run: psql -Atc "SELECT count(*) FROM dbos.workflow_status WHERE status IN ('ENQUEUED', 'PENDING')"
