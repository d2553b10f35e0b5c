# Redis Streams with consumer groups on one server. Each partition is a stream.
#
#   npx whitewater run system.yaml
#
# Expected verdict: `valid`, because the server syncs its log before it responds.
system: redis-streams
summary: Redis Streams on one server with appendfsync always

# Whitewater uses the first available image: the registry's, or one built from Debian's package.
image: [redis:7, { packages: [redis-server] }]
nodes: 1
port: 6379
command: |
  mkdir -p /data
  exec redis-server --protected-mode no --dir /data --appendonly yes --appendfsync always
version: redis-server --version
# The data directory, which power loss and disk faults affect.
data: /data
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]

model: partitioned-log
# The members of a group share each stream, and acknowledge single messages.
groups: shared
operations: [send, poll, assign, offsets, subscribe, commit, committed, txn, crash]
client: { command: python3 client.py, image: { packages: [python3, python3-redis] } }
