# Redis without Sentinel: n1 is always the master, and each client reads from its own node.
extends: ./system.yaml
system: redis-replicas
summary: a Redis master with two replicas that serve reads
command: |
  mkdir -p /data
  exec redis-server --protected-mode no --dir /data --appendonly yes --appendfsync always --repl-diskless-sync-delay 0 \
    ${node === first ? "" : "--replicaof " + first + " 6379"}
setup: test $(redis-cli info replication | grep -c state=online) = ${others.length}
admin:
  detach: redis-cli REPLICAOF NO ONE
client: python3 client.py local-reads
consistency: eventual
failover: false
