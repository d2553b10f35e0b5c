extends: ./small-cache.yaml
system: pgbouncer
env: { CACHE: "200" }
