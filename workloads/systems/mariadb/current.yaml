# MariaDB 11.8 with Galera in its safest configuration. Each commit is synced, and each statement first waits until its node
# has applied all earlier commits: https://mariadb.com/docs/server/ref/mdb/system-variables/wsrep_sync_wait
extends: ./system.yaml
system: mariadb-current
summary: MariaDB 11.8 with Galera, with synced commits and causal reads
image: { packages: [mariadb-server, galera-4, rsync], suite: trixie }
env: { OPTIONS: --innodb-flush-log-at-trx-commit=1 --wsrep-sync-wait=15 }
# No later write can hide a lost element of a list.
model: append-list
operations: [append, read]
consistency: linearizable
