# MariaDB with Galera on three servers, all of which accept writes. client.py runs the operations.
#
#   npx whitewater run system.yaml
#
# A write first reads and locks the version that it replaces. `python3 client.py unlocked` omits the lock.
#
# Expected verdict: `valid`. A run can be `invalid` if staggered crashes leave Galera without a quorum, which an operator must restore.
system: mariadb
summary: MariaDB with Galera, with locking reads

# Debian 12 has MariaDB 10.11. For the official image, which has not been run, write `image: mariadb:11.8`.
image: { packages: [mariadb-server, galera-4, rsync] }
user: mysql
nodes: 3
port: 3306

# A multi-line command is an sh script that runs at every start. The first node's first start bootstraps the cluster.
# A restart first recovers the node's position in the cluster's history, as Galera's systemd unit does.
command: |
  D=/var/lib/mysql/own; START=
  SERVER="mariadbd --no-defaults --datadir=$D --socket=/tmp/own.sock --binlog-format=ROW --innodb-autoinc-lock-mode=2
    --innodb-buffer-pool-size=64M --innodb-log-file-size=16M
    --wsrep-on=ON --wsrep-provider=/usr/lib/galera/libgalera_smm.so --wsrep-sst-method=rsync
    --wsrep-node-address=${node} --wsrep-cluster-address=gcomm://${nodes.join(",")}"
  if test -d $D/mysql; then
    START=$($SERVER --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: */--wsrep-start-position=/p')
  else
    mariadb-install-db --no-defaults --datadir=$D --auth-root-authentication-method=normal --skip-test-db > /dev/null
    test ${node} = ${first} && START=--wsrep-new-cluster
  fi
  exec $SERVER --bind-address=0.0.0.0 $START $OPTIONS
# Server settings, such as `--wsrep-sync-wait=1`.
env: { OPTIONS: "" }

# Retried on n1 until it exits with code 0. Once all nodes have joined, it creates a user and a table.
setup: |
  mariadb -uroot -S/tmp/own.sock -Ne "SHOW STATUS LIKE 'wsrep_cluster_size'" | grep -qw ${nodes.length} &&
  mariadb -uroot -S/tmp/own.sock -e "CREATE USER IF NOT EXISTS own@'%'; GRANT ALL ON own.* TO own@'%';
    CREATE DATABASE IF NOT EXISTS own;
    CREATE TABLE IF NOT EXISTS own.kv (k VARCHAR(50) PRIMARY KEY, val MEDIUMTEXT, version INT)"
# A restarted node is ready when it has caught up with the cluster.
ready:
  command: mariadb -uroot -S/tmp/own.sock -Ne "SHOW STATUS LIKE 'wsrep_local_state_comment'" | grep -qw Synced
timeouts: { start: 3m, setup: 3m, restart: 2m, recovery: 60s }
version: mariadbd --version

# The data directory, which power loss and disk faults affect.
data: /var/lib/mysql
# The faults of the default run. By default, InnoDB syncs its log at every commit, so `power-loss` is included.
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]
# After all nodes were killed, an operator has to bootstrap the cluster again.
restartAll: false

# The data model: a write names the version that it replaces, and no two writes replace the same one. Reads may be stale.
model: versioned-kv
consistency: eventual
operations: [get, put]

# The client program is next to this file. It runs in a container that has its library, so you install nothing.
client:
  command: python3 client.py
  image: { packages: [python3, python3-pymysql] }
