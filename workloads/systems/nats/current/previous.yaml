# NATS 2.9, which upgrade.yaml upgrades to 2.10.
extends: ../register.yaml
system: nats-upgrade
summary: NATS 2.9, upgraded to 2.10
image: { packages: [nats-server], suite: bookworm }
versions: { next: { image: { packages: [nats-server], suite: trixie } } }
