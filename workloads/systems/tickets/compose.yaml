x-build: &build
  context: ./app
  args: { BASE_IMAGE: "${BASE_IMAGE:-debian:bookworm-slim}" }

x-app: &app
  build: { <<: *build, target: app }
  init: true
  restart: unless-stopped
  environment: { BUG: "${BUG:-none}" }
  depends_on:
    postgres: { condition: service_healthy }
    redis: { condition: service_healthy }

services:
  api:
    <<: *app
    command: node api.cjs
    deploy: { replicas: 2 }
    expose: [8080]
    healthcheck: { test: "curl -f localhost:8080/health", interval: 5s }
  worker:
    <<: *app
    command: node worker.cjs
  postgres:
    build: { <<: *build, target: postgres }
    healthcheck: { test: pg_isready, interval: 5s }
  redis:
    build: { <<: *build, target: redis }
    healthcheck: { test: redis-cli -e ping, interval: 5s }
