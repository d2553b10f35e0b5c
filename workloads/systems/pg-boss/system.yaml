# The promise: each accepted job completes, and the writes of a transactional handler commit with its completion, and so once.
# https://pgboss.io/api/workers
extends: ../bullmq/system.yaml
system: pg-boss
summary: pg-boss 12.40.0 with transactional workers
compose: ./compose.yaml
drained:
  run: psql -Atc "SELECT count(*) FROM pgboss.job WHERE name = 'work' AND state < 'completed'"
