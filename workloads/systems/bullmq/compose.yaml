services:
  api: &app
    extends: { file: ../npm/services.yaml, service: app }
    build: { context: ../npm, args: { PACKAGES: "bullmq@6.9.0 pg@8.23.1" } }
    volumes: ["./app.cjs:/app/app.cjs:ro"]
    depends_on: { postgres: { condition: service_healthy } }
  worker: { <<: *app, command: node app.cjs worker }
  postgres:
    extends: { file: ../npm/services.yaml, service: postgres }
