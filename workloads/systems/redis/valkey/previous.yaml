# Redis 7.0, which upgrade.yaml upgrades to Valkey 8.1.
extends: ../valkey.yaml
system: valkey-upgrade
summary: Redis 7.0, upgraded to Valkey 8.1
image: { packages: [redis-server], suite: bookworm }
versions: { next: { image: { packages: [valkey-server], suite: trixie } } }
setup: test $(redis-cli info replication | grep -c state=online) = ${others.length}
version: $(command -v valkey-server || echo redis-server) --version
