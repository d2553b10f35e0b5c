services:
  db1:
    image: store
    privileged: ${P:-false}
    init: ${I:-true}
    scale: 1
    devices: []
    volumes:
      - type: bind
        source: ./data
        target: /seed
        read_only: ${R:-true}
    healthcheck:
      disable: ${D:-true}
  db2:
    image: store
    init: "no"
    deploy:
      replicas: ${N:-1}
