services:
  prefect:
    extends: { file: ../conda/services.yaml, service: base }
    build: { args: { PACKAGES: prefect=3.6.23 python=3.11 fastapi=0.135.2 sqlalchemy=2.0.52 greenlet } }
    command: prefect server start --host 0.0.0.0 --port 4200 --no-ui --analytics-off --no-services
    environment:
      PREFECT_API_DATABASE_CONNECTION_URL: postgresql+asyncpg://postgres@postgres/postgres
      # By default, leases are only in memory.
      PREFECT_SERVER_CONCURRENCY_LEASE_STORAGE: prefect.server.concurrency.lease_storage.filesystem
      DO_NOT_TRACK: "1"
    expose: [4200]
    depends_on: { postgres: { condition: service_healthy } }
  postgres:
    extends: { file: ../conda/services.yaml, service: postgres }
networks: { default: { internal: true } }
