services:
  api: &app
    extends: { file: ../conda/services.yaml, service: base }
    build: { args: { PACKAGES: celery=5.6.3 kombu=5.6.2 redis-py=6.4.0 python=3.13 } }
    command: python /app/tasks.py
    volumes: ["./tasks.py:/app/tasks.py:ro", "../conda/jobs.py:/app/jobs.py:ro"]
    depends_on: { rabbitmq: { condition: service_healthy } }
  worker:
    <<: *app
    command: celery --workdir /app --app tasks worker --concurrency 2 --loglevel info
  rabbitmq:
    extends: { file: ../conda/services.yaml, service: base }
    build: { args: { PACKAGES: rabbitmq-server=4.2.5 } }
    command: rabbitmq-server
    environment:
      LANG: C.UTF-8
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: "-rabbit loopback_users []"
      RABBITMQ_MNESIA_BASE: /data/rabbitmq
      RABBITMQ_LOG_BASE: /data/log
      RABBITMQ_LOGS: "-"
    healthcheck: { test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/5672"], interval: 1s, retries: 120 }
networks: { default: { internal: true } }
