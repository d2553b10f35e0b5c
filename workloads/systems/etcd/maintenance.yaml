# A search of this file changes etcd's members, compacts its history and transfers its leadership during faults.
#   whitewater campaign maintenance.yaml --budget 30m
extends: ./spare.yaml
system: etcd-maintenance
summary: etcd with membership changes, compactions and leadership transfers
# Releases before 3.5.28, such as Debian's, serve stale reads after a pause. See system.yaml.
survives: [kill, partition, lose-messages, slow-links, power-loss]
admin:
  compact: etcdctl compact --physical $(etcdctl endpoint status -w fields | awk '/"Revision"/ { print $3 }')
  # Makes this node the leader.
  transfer: >-
    etcdctl --endpoints ${nodes.map((n) => n + ":2379")}
    move-leader $(etcdctl endpoint status | cut -d, -f2)
maintenance:
  membership: true
  # List only commands that are safe on any node and at any time.
  admin: [compact, transfer]
