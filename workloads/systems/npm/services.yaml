# The Compose services that the tests of npm libraries extend.
x-build: &build
  context: .
  args: { NODE_IMAGE: "${NODE_IMAGE:-node:26-bookworm-slim}" }

services:
  # Needs the build argument PACKAGES, and the file /app/app.cjs.
  app:
    build: { <<: *build, target: app }
    init: true
    restart: unless-stopped
    command: node app.cjs api
    environment:
      DATABASE_URL: postgres://postgres@postgres/postgres
      # With WORKAROUND=1, an application avoids the library's known bugs if it can, so that a search reaches others.
      WORKAROUND: "${WORKAROUND:-}"
    volumes: ["./serve.cjs:/npm/serve.cjs:ro"]
  postgres:
    build: { <<: *build, target: stores }
    command: [postgres, -h, "*"]
    stop_signal: SIGINT
    healthcheck: { test: pg_isready, interval: 2s, retries: 60 }
  # Redis rewrites its configuration in a failover, so a restart keeps the file.
  redis:
    build: { <<: *build, target: stores }
    user: redis
    working_dir: /var/lib/redis
    command: [sh, -c, 'test -f conf || echo "$$CONFIG" > conf; exec redis-server ./conf $$MODE --protected-mode no']
    healthcheck: { test: redis-cli -e ping, interval: 2s, retries: 60 }
