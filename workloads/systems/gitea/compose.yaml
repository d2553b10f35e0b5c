services:
  gitea:
    extends: { file: ../conda/services.yaml, service: base }
    build: { args: { PACKAGES: gitea=1.25.5 git postgresql=18.6 } }
    # Gitea writes its generated secrets to the configuration file.
    command: [sh, -c, "test -f app.ini || cp /app.ini .; exec gitea web -c /data/app.ini"]
    volumes: ["./app.ini:/app.ini:ro"]
    expose: [3000]
    depends_on: { postgres: { condition: service_healthy } }
  postgres:
    extends: { file: ../conda/services.yaml, service: postgres }
networks: { default: { internal: true } }
