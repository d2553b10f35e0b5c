# environment: COMPOSE_PROFILES=metrics,tools
services:
  db1:
    image: store
  exporter:
    image: exporter
    profiles: [metrics]
  shell:
    image: shell
    profiles: [tools]
  debug:
    image: debug
    profiles: [debug]
