# PgBouncer in transaction mode, with fewer server connections than clients, while it and PostgreSQL restart.
# The promise under test: a transaction has a server connection to itself, also with prepared statements and pipelines,
# so transactions stay serializable. https://www.pgbouncer.org/features.html
system: pgbouncer
summary: Serializable transactions through PgBouncer
image: &image { packages: [postgresql, pgbouncer, python3-psycopg], suite: trixie }
user: postgres
port: 5432
entry: pooler

roles:
  postgres:
    nodes: 1
    leader: false
    command: |
      PATH=$PATH:$(echo /usr/lib/postgresql/*/bin); D=/var/lib/postgresql/own
      test -s $D/PG_VERSION || { initdb -E UTF8 -A trust $D; echo 'host all all all trust' >> $D/pg_hba.conf; }
      rm -f $D/postmaster.pid /run/postgresql/.s.* # Process ids repeat in a container.
      exec postgres -D $D -c listen_addresses='*' -c default_transaction_isolation=serializable \
        -c deadlock_timeout=20ms -c idle_in_transaction_session_timeout=5s
  pooler:
    nodes: 2
    needs: any
    leader: false
    command: |
      cat > /tmp/pgbouncer.ini <<END
      [databases]
      postgres = host=${first} user=postgres
      [pgbouncer]
      listen_addr = *
      listen_port = 5432
      unix_socket_dir =
      auth_type = any
      pool_mode = transaction
      default_pool_size = 2
      ; Fewer than the clients prepare, so statements are evicted.
      max_prepared_statements = 2
      server_connect_timeout = 3
      server_login_retry = 1
      dns_nxdomain_ttl = 1
      tcp_user_timeout = 5000
      END
      exec /usr/sbin/pgbouncer /tmp/pgbouncer.ini

setup: psql -h ${first} -c 'CREATE TABLE IF NOT EXISTS lists (key text PRIMARY KEY, val text[])'
version: /usr/sbin/pgbouncer --version | head -1; /usr/lib/postgresql/*/bin/postgres --version
rate: 20/s
timeouts: { operation: 4s }

model: list-append
consistency: serializable
operations: [txn]
client: { command: python3 client.py, image: *image }
