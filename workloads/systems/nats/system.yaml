# NATS JetStream on three servers, with a key-value bucket that is replicated to all of them. client.py runs the operations.
#
#   npx whitewater run system.yaml
#
# Releases before 2.9.21 accept several writes that replace the same version:
# https://github.com/nats-io/nats-server/issues/4320
# The registry image below has the fix. Debian 12's package, 2.9.10, has the bug, so the verdict depends on which one
# is available. `npx whitewater run nats/known/4320` uses 2.9.10 in both cases.
# `python3 client.py direct` lets any server serve a read, as NATS clients do by default. Such reads are stale more often.
system: nats
summary: the NATS JetStream key-value store, with reads from the leader

# Whitewater uses the first available image: the registry's, or one built from Debian's package.
image: [nats:2.10-alpine, { packages: [nats-server] }]
nodes: 3
port: 4222

# A multi-line command is an sh script. ${...} is substituted when a node is created.
command: |
  mkdir -p /data
  cat > /data/nats.conf <<'END'
  server_name: ${node}
  jetstream { store_dir: /data }
  ${others.length === 0 ? "" : 'cluster { name: own, listen: "0.0.0.0:6222", routes: [' + nodes.map((name) => "nats://" + name + ":6222") + '] }'}
  END
  exec nats-server -c /data/nats.conf

# The data directory, which power loss and disk faults affect.
data: /data
# The faults of the default run. `power-loss` is omitted, because JetStream acknowledges writes before it syncs them.
survives: [kill, pause, partition, lose-messages, slow-links]

# The data model: a write names the version that it replaces.
model: versioned-kv
# Only writes are linearizable (https://docs.nats.io/nats-concepts/jetstream). A deposed leader serves stale reads for a few seconds.
consistency: eventual
operations: [get, put]
# NATS limits a message, including its headers, to 1 MB.
maxValueSize: 1023kB

# The client program is next to this file and runs on your machine. It needs only Python.
client: python3 client.py
