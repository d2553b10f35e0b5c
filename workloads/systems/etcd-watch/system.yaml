# etcd's watches on three nodes. client.py writes, deletes and watches keys, and compacts the history.
#   whitewater try system.yaml     starts it once and shows each request and response
#   whitewater run system.yaml     runs load and faults that suit the model, and prints a verdict
#
# Expected verdict: `valid`. Releases before 3.4.36 and 3.5.18 can be `invalid`, because a watch skips a deletion. Debian 12's
# has both causes, and Debian 13's, which is the fallback below, has the second:
# https://github.com/etcd-io/etcd/issues/18089
# https://github.com/etcd-io/etcd/issues/19179
system: etcd-watch
summary: etcd with watches, deletions and compaction
# Whitewater uses the first available image: the registry's, or one built from Debian's package.
image: [quay.io/coreos/etcd:v3.5.30, { packages: [etcd-server] }]
nodes: 3
port: 2379
# A one-line command goes to the entrypoint, as in Compose. `${...}` is JavaScript over node, nodes, index, first and others.
command: >-
  etcd --name ${node} --data-dir /data
  --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://${node}:2380
  --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://${node}:2379
  --initial-cluster ${nodes.map((n) => n + "=http://" + n + ":2380")}
env:
  # With the defaults, a short run would never see a progress notification, or a node that catches up from a snapshot.
  ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL: 500ms
  ETCD_SNAPSHOT_COUNT: "500"
version: etcd --version
# The data directory, which power loss and disk faults affect.
data: /data
# The faults of the default run. etcd syncs its log before it acknowledges a write, so it also promises to survive a power loss.
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]
model: change-feed
operations: [put, get, delete, txn, watch, poll, compact]
# What a watch promises. These are the defaults.
order: total
delivery: exactly-once
changes: all
client: python3 client.py
leader:
  http: POST /v3/maintenance/status
  body: {}
  isLeader: "${body.leader === body.header.member_id}"
  term: "${body.raftTerm}"
