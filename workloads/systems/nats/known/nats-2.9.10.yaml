# The unmodified release that Debian 12 ships.
extends: ../system.yaml
summary: NATS 2.9.10
image: [nats:2.9.10-alpine, { packages: [nats-server], suite: bookworm }]
