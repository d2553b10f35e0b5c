services:
  db1:
    image: store
    depends_on:
      - agent # warning
  agent: # warning
    image: agent
    network_mode: host
    ports: ["9100"]
