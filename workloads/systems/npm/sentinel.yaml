# A master, a replica and a sentinel. One sentinel is enough, because the client is under test.
services:
  redis1:
    extends: &redis { file: services.yaml, service: redis }
    environment: { CONFIG: "appendonly yes\nrepl-diskless-sync-delay 0" }
  redis2:
    extends: *redis
    environment: { CONFIG: "appendonly yes\nrepl-diskless-sync-delay 0\nreplicaof redis1 6379" }
    depends_on: { redis1: { condition: service_healthy } }
  sentinel:
    extends: *redis
    environment:
      MODE: --sentinel
      CONFIG: |
        port 6379
        sentinel resolve-hostnames yes
        sentinel monitor main redis1 6379 1
        sentinel down-after-milliseconds main 1000
        sentinel failover-timeout main 3000
    depends_on: { redis2: { condition: service_healthy } }
