# PostgreSQL with Patroni on three nodes, each of which also runs a member of etcd. Patroni promotes a standby automatically.
# The settings are the safest in https://patroni.readthedocs.io/en/latest/replication_modes.html
#
#   npx whitewater run system.yaml
#
# Expected verdict: `valid`. A rare run is `invalid`, because a paused primary without a watchdog can discard its successor's commits.
# See workloads/systems/README.md in Whitewater's package.
system: patroni
summary: PostgreSQL with Patroni and etcd, in strict synchronous mode
image: { packages: [postgresql, patroni, python3-etcd, etcd-server, curl], suite: trixie }
user: postgres
nodes: 3
port: 5432

env:
  MODE: "on" # Patroni's synchronous_mode: on, quorum or off
  ETCD_NAME: ${node}
  ETCD_DATA_DIR: /var/lib/postgresql/etcd
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_INITIAL_ADVERTISE_PEER_URLS: http://${node}:2380
  ETCD_ADVERTISE_CLIENT_URLS: http://${node}:2379
  ETCD_INITIAL_CLUSTER: ${nodes.map((n) => n + "=http://" + n + ":2380").join()}
  ETCD_LOG_LEVEL: error

command: |
  cat > /tmp/patroni.yaml <<END
  scope: own
  name: ${node}
  restapi: { listen: "0.0.0.0:8008", connect_address: "${node}:8008" }
  etcd3: { hosts: "${[node, ...others].map((n) => n + ":2379")}" }
  bootstrap:
    initdb: [data-checksums]
    dcs:
      ttl: 20 # The shortest leader lease that Patroni allows.
      loop_wait: 2
      retry_timeout: 6
      synchronous_mode: $MODE
      synchronous_mode_strict: true
      check_timeline: true
      postgresql:
        use_pg_rewind: true
        remove_data_directory_on_rewind_failure: true
        pg_hba: [local all all trust, host all all all trust, host replication all all trust]
  postgresql:
    listen: 0.0.0.0:5432
    connect_address: ${node}:5432
    data_dir: /var/lib/postgresql/own
    bin_dir: $(echo /usr/lib/postgresql/*/bin)
    authentication: { superuser: { username: postgres }, replication: { username: replicator } }
  END
  rm -f /run/postgresql/.s.* /var/lib/postgresql/own/postmaster.pid # Process ids repeat in a container.
  (etcd; kill $$) & # If etcd exits, the node exits.
  exec patroni /tmp/patroni.yaml

setup:
  - >-
    psql "host=${nodes} user=postgres target_session_attrs=read-write"
    -c 'CREATE TABLE IF NOT EXISTS lists (key text PRIMARY KEY, val text[])'
  # In synchronous mode, no failover is possible until Patroni has registered a standby in etcd.
  - test $MODE = off || curl -fsS ${node}:8008/cluster | grep -qE '(sync|quorum)_standby'
ready:
  http: GET /health
  port: 8008
  ok: "${body.role === 'primary' || body.replication_state === 'streaming'}"
version: patroni --version; /usr/lib/postgresql/*/bin/postgres --version; etcd --version | head -1
# A failover waits for the lease to expire, and a client waits 2 s for each node that does not respond.
timeouts: { start: 3m, setup: 3m, restart: 2m, failover: 60s, recovery: 90s, operation: 4s }
# A planned change of the primary, for the `admin` fault.
admin:
  switchover: curl -fsS ${node}:8008/switchover -d '{"leader":"${node}"}'

data: /var/lib/postgresql
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]

model: append-list
operations: [append, read]
# With `confirmed`, reads wait for the synchronous standby. Plain reads are not linearizable.
client:
  command: python3 client.py confirmed
  image: { packages: [python3, python3-psycopg2] }
