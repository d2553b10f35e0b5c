services:
  db1:
    image: store
    restart: "no"
    deploy:
      restart_policy:
        condition: any
        delay: 5s # warning
      resources:
        limits:
          cpus: "0.5"
          memory: 1.5G
          pids: 100 # warning
        reservations: # warning
          memory: 64M
      placement: # warning
        constraints: [node.role == manager]
