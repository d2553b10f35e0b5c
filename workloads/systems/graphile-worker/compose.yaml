services:
  api: &app
    extends: { file: ../npm/services.yaml, service: app }
    build: { context: ../npm, args: { PACKAGES: "graphile-worker@0.18.0" } }
    volumes: ["./app.cjs:/app/app.cjs:ro"]
    depends_on: { postgres: { condition: service_healthy } }
  worker: { <<: *app, command: node app.cjs worker, restart: "no" }
  postgres:
    extends: { file: ../npm/services.yaml, service: postgres }
