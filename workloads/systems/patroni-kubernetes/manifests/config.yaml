apiVersion: v1
kind: Secret
metadata: { name: patroni }
stringData:
  superuser: example-superuser-4f7c
  replication: example-replication-9b2e
---
apiVersion: v1
kind: ConfigMap
metadata: { name: patroni }
data:
  # The settings are the safest in https://patroni.readthedocs.io/en/latest/replication_modes.html
  base.yaml: |
    scope: pg
    kubernetes:
      labels: { app: patroni }
      leader_label_value: master # The default changed in Patroni 4.
    restapi: { listen: "0.0.0.0:8008" }
    bootstrap:
      initdb: [data-checksums]
      post_init: sh /config/create-table.sh
      dcs:
        ttl: 20 # The shortest leader lease that Patroni allows.
        loop_wait: 2
        retry_timeout: 6
        synchronous_mode: true
        synchronous_mode_strict: true
        check_timeline: true
        postgresql:
          use_pg_rewind: true
          remove_data_directory_on_rewind_failure: true
    postgresql:
      listen: 0.0.0.0:5432
      data_dir: /data/pg
      authentication: { superuser: { username: postgres }, replication: { username: replicator } }
      # Clients need no password, so use this only in a test cluster.
      pg_hba: [local all all trust, host all all all trust, host replication all all scram-sha-256]
  create-table.sh: |
    # No standby exists yet.
    psql "$1" -c 'SET synchronous_commit = local; CREATE TABLE lists (key text PRIMARY KEY, val text[])'
