services:
  db1:
    image: store
    healthcheck:
      test: ping || exit 1
      interval: 5m
      timeout: 1500us
      retries: ${RETRIES:-20}
      start_period: 1m30s
      start_interval: 1s
  db2:
    image: store
    healthcheck:
      interval: 2s
    depends_on:
      db1: { condition: service_healthy }
  db3:
    image: store
    healthcheck: # warning
      test: [CMD, ping]
    depends_on:
      db2: { condition: service_healthy }
  db4:
    image: store
    healthcheck:
      test: [NONE]
