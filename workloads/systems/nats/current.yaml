# NATS 2.10 from Debian 13. With `sync_interval: always`, a server syncs each message before it acknowledges it:
# https://docs.nats.io/running-a-nats-service/configuration
extends: ./system.yaml
system: nats-current
summary: the NATS 2.10 key-value store, with a sync after each write
image: { packages: [nats-server], suite: trixie }
command: |
  mkdir -p /data
  cat > /etc/nats.conf <<'END'
  server_name: ${node}
  http_port: 8222
  jetstream { store_dir: /data, sync_interval: always }
  cluster { name: own, listen: "0.0.0.0:6222", routes: [${nodes.map((name) => "nats://" + name + ":6222")}] }
  END
  exec nats-server -c /etc/nats.conf
version: nats-server --version
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]
timeouts: { recovery: 60s } # After a restart of all servers, JetStream needs two elections.
