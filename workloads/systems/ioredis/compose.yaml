include: [../npm/sentinel.yaml]
services:
  api:
    extends: { file: ../npm/services.yaml, service: app }
    build: { context: ../npm, args: { PACKAGES: "ioredis@6.2.0" } }
    volumes: ["./app.cjs:/app/app.cjs:ro"]
    depends_on: { sentinel: { condition: service_healthy } }
