# NATS JetStream: three servers with a key-value bucket that all of them keep, and client.py, which does the operations.
#
#   npx whitewater run system.yaml
#
# Releases before 2.9.21 accept several writes that replace the same version:
# https://github.com/nats-io/nats-server/issues/4320
# The registry image below has the fix. Debian 12's package, 2.9.10, has the bug, so the verdict depends on which one
# is available. `npx whitewater run nats/known/4320` uses 2.9.10 in both cases.
# `python3 client.py direct` lets any server answer a read, as the clients of NATS do by default: such reads may be stale.
system: nats
summary: the key-value store of NATS JetStream, read through its leader

# The first that can be had: an image from a registry, else Debian's package on a minimal system.
image: [nats:2.10-alpine, { packages: [nats-server] }]
nodes: 3
port: 4222

# A block is a script for sh. ${...} is filled in when a node is created.
command: |
  mkdir -p /data
  cat > /data/nats.conf <<'END'
  server_name: ${node}
  jetstream { store_dir: /data }
  ${others.length === 0 ? "" : 'cluster { name: own, listen: "0.0.0.0:6222", routes: [' + nodes.map((name) => "nats://" + name + ":6222") + '] }'}
  END
  exec nats-server -c /data/nats.conf

# What clients are promised: a write names the version that it replaces, and reads are fresh.
model: versioned-kv
operations: [get, put]

# Who does them: a program beside this file, on your machine. It needs nothing but Python.
client: python3 client.py
