services:
  api: &app
    extends: { file: ../npm/services.yaml, service: app }
    build: { context: ../npm, args: { PACKAGES: "pg-boss@12.40.0" } }
    volumes: ["./app.cjs:/app/app.cjs:ro"]
    depends_on: { postgres: { condition: service_healthy } }
  worker: { <<: *app, command: node app.cjs worker, scale: 2 }
  postgres:
    extends: { file: ../npm/services.yaml, service: postgres }
