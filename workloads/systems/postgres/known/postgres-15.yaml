# The unmodified release that Debian 12 ships.
extends: ../system.yaml
summary: PostgreSQL 15
image: { packages: [postgresql], suite: bookworm }
