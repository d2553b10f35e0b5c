extends: ../../../../../workloads/systems/postgres-isolation/system.yaml
image: [{ conda: [postgresql=12.3] }]
user: app
data: /data
command: |
  test -s /data/db/PG_VERSION || initdb -A trust -U postgres /data/db
  grep -q 0.0.0.0/0 /data/db/pg_hba.conf || echo 'host all all 0.0.0.0/0 trust' >> /data/db/pg_hba.conf
  rm -f /data/db/postmaster.pid
  exec postgres -D /data/db -c listen_addresses='*' -c default_transaction_isolation=serializable -c deadlock_timeout=20ms
version: postgres --version
