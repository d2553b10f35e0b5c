# Clustered OVSDB, the database of OVN. The promise under test: "Transactions that involve writes, against any server in the
# cluster, are linearizable", with at-least-once delivery. Each read therefore also writes.
# https://docs.openvswitch.org/en/latest/ref/ovsdb.7/#understanding-cluster-consistency
system: ovsdb
summary: Open vSwitch's database server as a Raft cluster
image: &image { packages: [openvswitch-common, python3-openvswitch], suite: trixie }
nodes: 3
port: 6641
files: { /sets.ovsschema: ./sets.ovsschema }
command: |
  mkdir -p /data /run/openvswitch
  raft() { echo "tcp:$(getent ahostsv4 $1 | awk '{ print $1; exit }'):6643"; }
  test -e /data/db || ovsdb-tool ${node === first
    ? "create-cluster /data/db /sets.ovsschema $(raft " + node + ")"
    : "join-cluster /data/db sets $(raft " + node + ") $(raft " + first + ")"}
  # A short test would never reach a snapshot otherwise.
  while sleep ${20 + 3 * index}; do ovs-appctl -t /run/ovsdb.ctl ovsdb-server/compact; done &
  exec ovsdb-server /data/db --remote=ptcp:6641 --unixctl=/run/ovsdb.ctl -vsyslog:off
ready: { command: "ovsdb-client --timeout=5 wait tcp:127.0.0.1:6641 sets connected" }
version: ovsdb-server --version
data: /data
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]
rate: 15/s
timeouts: { operation: 3s }

model: set
operations: [add, read]
client: { command: python3 client.py, image: *image }
