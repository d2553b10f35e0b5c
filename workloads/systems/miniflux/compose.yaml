services:
  miniflux:
    build: &build { context: ., args: { DEBIAN_IMAGE: "${DEBIAN_IMAGE:-debian:trixie-slim}" } }
    command: miniflux
    environment:
      DATABASE_URL: postgres://postgres@postgres/postgres?sslmode=disable
      LISTEN_ADDR: 0.0.0.0:8080
      RUN_MIGRATIONS: 1
      CREATE_ADMIN: 1
      ADMIN_USERNAME: admin
      ADMIN_PASSWORD_FILE: /etc/test-admin
    expose: [8080]
    depends_on: { postgres: { condition: service_healthy } }
  feeds:
    build: *build
    init: true
    command: busybox httpd -f -p 8000 -h /feeds
    expose: [8000]
  postgres:
    build: *build
    user: postgres
    command: /usr/lib/postgresql/17/bin/postgres -D /etc/postgresql/17/main
    expose: [5432]
    healthcheck: { test: pg_isready -h localhost, interval: 1s, retries: 60 }
networks: { default: { internal: true } }
