# Compose services that the systems from conda-forge extend.
services:
  base:
    build: { context: ., args: { CONDA_IMAGE: "${CONDA_IMAGE:-mambaorg/micromamba:2}" } }
    init: true
    restart: unless-stopped
  postgres:
    extends: base
    build: { args: { PACKAGES: postgresql=18.6 } }
    environment: { PGDATA: /data/pg, PGUSER: postgres }
    command:
      - sh
      - -c
      - |
        test -d pg || { initdb -N -E UTF8 -U postgres -A trust && echo 'host all all samenet trust' >>pg/pg_hba.conf; }
        exec postgres -h '*'
    stop_signal: SIGINT
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 1s, retries: 60 }
  redis:
    extends: base
    build: { args: { PACKAGES: redis-server=8.8.0 } }
    command: redis-server --appendonly yes --appendfsync always --protected-mode no
    healthcheck: { test: redis-cli -e ping, interval: 1s, retries: 60 }
