# Valkey 8.1 from Debian 13: a primary and two replicas that sync each write (https://valkey.io/topics/persistence/).
# There is no Sentinel, because an automatic failover may lose acknowledged writes (https://valkey.io/topics/sentinel/).
# Only FAILOVER changes the primary. It waits until a replica has every write (https://valkey.io/commands/failover/).
system: valkey-current
summary: Valkey 8.1 with a sync after each write, and without automatic failover
image: { packages: [valkey-server], suite: trixie }
nodes: 3
port: 6379
# A server records its role in its configuration, so the script writes it only once.
command: |
  mkdir -p /data /conf
  test -f /conf/valkey.conf || cat > /conf/valkey.conf <<'END'
  protected-mode no
  dir /data
  appendonly yes
  appendfsync always
  auto-aof-rewrite-min-size 64kb
  repl-diskless-sync-delay 0
  ${node === first ? "" : "replicaof " + first + " 6379"}
  END
  exec $(command -v valkey-server || echo redis-server) /conf/valkey.conf
setup: test $(valkey-cli info replication | grep -c state=online) = ${others.length}
version: valkey-server --version
data: /data
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]
failover: false
model: append-list
operations: [append, read]
client: python3 client.py
admin:
  hand-over: |
    valkey-cli -e failover timeout 3000 || exit 1
    until valkey-cli info replication | grep -q master_failover_state:no-failover; do sleep 0.1; done
    for node in ${nodes.join(" ")}; do valkey-cli -h $node config rewrite; done
