services:
  db1:
    image: store
    ports: ["7001:7000"] # warning
    read_only: true # warning
    sysctls: # warning
      net.core.somaxconn: 511
    cap_add: [ipc_lock, NET_ADMIN] # warning
    extra_hosts: ["host.docker.internal:host-gateway"] # warning
  db2:
    image: store
    ports: ["7002:7000"] # warning
    stop_grace_period: 1m # warning
  console:
    image: console
    ports: ["8080:8080"] # warning
    labels: [team=storage] # warning
