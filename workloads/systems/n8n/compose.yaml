services:
  n8n:
    build: { context: ., args: { CONDA_IMAGE: "${CONDA_IMAGE:-}" } }
    command: n8n start
    init: true
    environment:
      DB_TYPE: postgresdb
      DB_POSTGRESDB_HOST: postgres
      DB_POSTGRESDB_DATABASE: postgres
      DB_POSTGRESDB_USER: postgres
      N8N_DIAGNOSTICS_ENABLED: "false"
      N8N_VERSION_NOTIFICATIONS_ENABLED: "false"
      N8N_TEMPLATES_ENABLED: "false"
      N8N_COMMUNITY_PACKAGES_ENABLED: "false"
      N8N_LICENSE_AUTO_RENEW_ENABLED: "false"
      N8N_DISABLED_MODULES: mcp-registry
      N8N_DISABLE_UI: "true"
      N8N_SECURE_COOKIE: "false"
      N8N_LISTEN_ADDRESS: 0.0.0.0
    expose: [5678]
    restart: unless-stopped
    healthcheck: { test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/5678; printf 'GET /healthz/readiness HTTP/1.0\\r\\n\\r\\n' >&3; head -1 <&3 | grep -q 200"], interval: 3s, retries: 100 }
    depends_on: { postgres: { condition: service_healthy } }
  postgres:
    extends: { file: ../conda/services.yaml, service: postgres }
    expose: [5432]
networks: { default: { internal: true } }
