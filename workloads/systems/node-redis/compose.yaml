include: [../npm/sentinel.yaml]
services:
  api:
    extends: { file: ../npm/services.yaml, service: app }
    build: { context: ../npm, args: { PACKAGES: "redis@6.4.0" } }
    volumes: ["./app.cjs:/app/app.cjs:ro"]
    depends_on: { sentinel: { condition: service_healthy } }
