# NATS JetStream on three servers, with three streams that are replicated to all of them. Each stream is a shard with its own
# leader, and each partition is a subject of one stream.
#
#   python3 -m pip install nats-py
#   npx whitewater run system.yaml
#
# By default, JetStream syncs its files every two minutes. power-loss.yaml shows that it then loses acknowledged messages.
system: jetstream
summary: three replicated NATS JetStream streams with durable consumers

# Whitewater uses the first available image: the registry's, or one built from Debian's package.
image: [nats:2.10-alpine, { packages: [nats-server], suite: trixie }]
nodes: 3
port: 4222
env: { SYNC_INTERVAL: 2m }
command: |
  mkdir -p /data
  cat > /etc/nats.conf <<END
  server_name: ${node}
  jetstream { store_dir: /data, sync_interval: "$SYNC_INTERVAL" }
  cluster { name: own, listen: "0.0.0.0:6222", routes: [${nodes.map((name) => "nats://" + name + ":6222")}] }
  END
  exec nats-server -c /etc/nats.conf
version: nats-server --version
# The data directory, which power loss and disk faults affect. synced.yaml adds power losses to the default run.
data: /data
timeouts: { recovery: 60s } # After a restart of all servers, JetStream needs two elections.
shards: { needs: majority }

model: partitioned-log
# The members of a group share each partition, and acknowledge single messages.
groups: shared
# JetStream has no transactions, so `txn` is left out.
operations: [send, poll, assign, offsets, subscribe, commit, committed, crash]
client: python3 client.py
