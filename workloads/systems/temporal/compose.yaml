services:
  api: &app
    extends: { file: ../npm/services.yaml, service: app }
    build: { context: ../npm, args: { PACKAGES: "@temporalio/client@1.28.0 @temporalio/worker@1.28.0" } }
    volumes: ["./app.cjs:/app/app.cjs:ro", "./workflows.cjs:/app/workflows.js:ro"]
    depends_on: { temporal: { condition: service_healthy } }
  worker: { <<: *app, command: node app.cjs worker }
  temporal:
    extends: { file: ../conda/services.yaml, service: base }
    build: { args: { PACKAGES: temporalio-cli=1.7.0 } }
    command: temporal server start-dev --headless --ip 0.0.0.0 --db-filename temporal.db --sqlite-pragma journal_mode=wal
    healthcheck: { test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/7233"], interval: 1s, retries: 60 }
networks: { default: { internal: true } }
