# One PgBouncer next to one PostgreSQL server. Each server connection keeps CACHE prepared statements.
system: pgbouncer
image: &image { packages: [postgresql, pgbouncer, python3-psycopg], suite: trixie }
nodes: 1
user: postgres
port: 6432
env: { CACHE: "2" }
command: |
  PATH=$PATH:/usr/sbin:$(echo /usr/lib/postgresql/*/bin)
  initdb -N -E UTF8 -A trust /tmp/data && pg_ctl start -D /tmp/data -o --deadlock_timeout=20
  psql -c 'CREATE TABLE lists (key text PRIMARY KEY, val text[])'
  cat > /tmp/pgbouncer.ini <<END
  [databases]
  postgres = host=127.0.0.1 user=postgres
  [pgbouncer]
  listen_addr = *
  auth_type = any
  pool_mode = transaction
  default_pool_size = 2
  max_prepared_statements = $CACHE
  END
  exec pgbouncer /tmp/pgbouncer.ini
version: /usr/sbin/pgbouncer --version | head -1

model: list-append
consistency: serializable
operations: [txn]
client: { command: python3 ../client.py, image: *image }
