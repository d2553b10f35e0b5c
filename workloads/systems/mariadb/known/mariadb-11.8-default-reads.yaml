# MariaDB 11.8 with the default, wsrep_sync_wait=0: a read does not wait for the commits of other nodes.
extends: ../current.yaml
summary: MariaDB 11.8 with Galera and default reads
env: { OPTIONS: "" }
