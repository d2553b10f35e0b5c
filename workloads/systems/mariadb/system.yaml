# MariaDB with Galera: three servers, each of which takes writes, and client.py, which does the operations.
#
#   npx whitewater run system.yaml
#
# A write reads the version that it replaces in the same transaction, with a lock: `python3 client.py unlocked` leaves that out.
system: mariadb
summary: MariaDB with Galera, whose clients lock what they change

# Debian's packages on a minimal system.
image: { packages: [mariadb-server, galera-4, rsync] }
user: mysql
nodes: 3
port: 3306

# A block is a script for sh, run at every start. At its first start the first node begins the cluster.
command: |
  D=/var/lib/mysql/own; NEW=
  if ! test -d $D/mysql; then
    mariadb-install-db --no-defaults --datadir=$D --auth-root-authentication-method=normal --skip-test-db > /dev/null
    test ${node} = ${first} && NEW=--wsrep-new-cluster
  fi
  exec mariadbd --no-defaults --datadir=$D --socket=/tmp/own.sock --bind-address=0.0.0.0 $NEW \
    --binlog-format=ROW --innodb-autoinc-lock-mode=2 --innodb-buffer-pool-size=64M \
    --wsrep-on=ON --wsrep-provider=/usr/lib/galera/libgalera_smm.so --wsrep-sst-method=rsync \
    --wsrep-node-address=${node} --wsrep-cluster-address=gcomm://${nodes.join(",")}

# Repeated in n1 until it ends with 0: once all nodes are there, they get a user and a table.
setup: |
  mariadb -uroot -S/tmp/own.sock -Ne "SHOW STATUS LIKE 'wsrep_cluster_size'" | grep -qw ${nodes.length} &&
  mariadb -uroot -S/tmp/own.sock -e "CREATE USER IF NOT EXISTS own@'%'; GRANT ALL ON own.* TO own@'%';
    CREATE DATABASE IF NOT EXISTS own;
    CREATE TABLE IF NOT EXISTS own.kv (k VARCHAR(50) PRIMARY KEY, val VARCHAR(50), version INT)"
version: mariadbd --version

# After all nodes were killed, an operator has to bootstrap the cluster again.
restartAll: false

# What clients are promised: a write names the version that it replaces, and no two replace the same. Reads may be behind.
model: versioned-kv
promise: eventual
operations: [get, put]

# Who does them: a program beside this file. It runs in a container that has its library, so nothing is to be installed.
client:
  command: python3 client.py
  image: { packages: [python3, python3-pymysql] }
