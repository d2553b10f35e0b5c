# The promise: each accepted job runs at least once.
# https://worker.graphile.org/docs
extends: ../bullmq/system.yaml
system: graphile-worker
summary: Graphile Worker 0.18.0, with an API and a worker
compose: ./compose.yaml
drained:
  run: psql -Atc "SELECT count(*) FROM graphile_worker.jobs"
