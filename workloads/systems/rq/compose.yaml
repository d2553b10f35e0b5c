services:
  api: &app
    extends: { file: ../conda/services.yaml, service: base }
    build: { args: { PACKAGES: rq=2.4.1 redis-py=6.4.0 python=3.13 } }
    command: python /app/tasks.py api
    volumes: ["./tasks.py:/app/tasks.py:ro", "../conda/jobs.py:/app/jobs.py:ro"]
    depends_on: { redis: { condition: service_healthy } }
  worker:
    <<: *app
    command: python /app/tasks.py worker
  redis:
    extends: { file: ../conda/services.yaml, service: redis }
networks: { default: { internal: true } }
