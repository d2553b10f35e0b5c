# Transactions on MySQL at its strictest isolation level, in one container.
#   whitewater try system.yaml     starts it once and shows each request and response
#   whitewater run system.yaml     runs load and faults that suit the model, and prints a verdict
#
# Expected verdict: `valid`. repeatable-read.yaml tests MySQL's default level, which loses updates.
system: mysql
summary: MySQL with serializable transactions
# Whitewater uses the first available image: the registry's, or one that micromamba builds from conda-forge.
image: [mysql:8.0.33, { conda: [mysql-server=8.0.33, mysql-client=8.0.33] }]
nodes: 1
port: 3306
command: |
  set -- --no-defaults --user=root --datadir=/data/db
  mkdir -p /data
  test -d /data/db/mysql || mysqld "$@" --initialize-insecure
  rm -f /tmp/mysql.sock.lock
  exec mysqld "$@" --socket=/tmp/mysql.sock --mysqlx=OFF --skip-name-resolve --performance-schema=OFF
setup: |
  mysql --no-defaults -u root -S /tmp/mysql.sock -e "
    CREATE DATABASE IF NOT EXISTS own;
    CREATE TABLE IF NOT EXISTS own.lists (name varchar(200) PRIMARY KEY, items json NOT NULL);
    CREATE USER IF NOT EXISTS own;
    GRANT ALL ON own.* TO own"
version: mysqld --version
timeouts: { start: 3m, setup: 3m }
# The data directory, which power loss and disk faults affect.
data: /data
# The faults of the default run. MySQL syncs its logs before it acknowledges a commit, so `power-loss` is included.
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]
model: list-append
# The isolation level that the default run checks.
consistency: serializable
connection: { protocol: mysql, user: own, database: own }
operations:
  txn:
    transaction: serializable
    steps:
      r:
        sql: SELECT items FROM lists WHERE name = ${key}
        value: ${rows[0]?.items}
      append:
        sql: INSERT INTO lists VALUES (${key}, ${[value]}) ON DUPLICATE KEY UPDATE items = JSON_MERGE_PRESERVE(items, VALUES(items))
