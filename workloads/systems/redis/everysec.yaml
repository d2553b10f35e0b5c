# One Redis server that syncs its log once a second, which is the default. A power loss takes the writes since the last sync.
system: everysec
summary: one Redis server with appendfsync everysec
image: [redis:7.0.15, { packages: [redis-server, redis-sentinel], suite: bookworm }]
nodes: 1
port: 6379
env: { APPENDFSYNC: everysec }
command: |
  mkdir -p /data
  exec redis-server --protected-mode no --dir /data --appendonly yes --appendfsync $APPENDFSYNC
setup: redis-cli ping
version: redis-server --version
data: /data
survives: [kill, pause, partition, lose-messages, slow-links]
model: append-list
operations:
  append: { redis: "RPUSH ${key} ${value}" }
  read: { redis: "LRANGE ${key} 0 -1", value: "${body}" }
