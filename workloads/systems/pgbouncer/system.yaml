# PgBouncer in transaction mode, with fewer server connections than clients, while Patroni fails over behind HAProxy.
# The promise under test: a transaction has a server connection to itself, also with prepared statements and pipelines,
# so transactions stay serializable. https://www.pgbouncer.org/features.html
extends: ../patroni-haproxy/system.yaml
system: pgbouncer
summary: Serializable transactions through PgBouncer
entry: pooler

roles:
  pooler:
    nodes: 2
    needs: any
    leader: false
    image: &image { packages: [postgresql, pgbouncer, python3-psycopg], suite: trixie }
    user: postgres
    port: 5432
    command: |
      cat > /tmp/pgbouncer.ini <<END
      [databases]
      postgres = host=${roles.haproxy[0]} user=postgres connect_query='SET deadlock_timeout = 20'
      [pgbouncer]
      listen_addr = *
      listen_port = 5432
      unix_socket_dir =
      auth_type = any
      pool_mode = transaction
      default_pool_size = 2
      ; Fewer than the clients prepare, so statements are evicted.
      max_prepared_statements = 2
      idle_transaction_timeout = 5
      server_connect_timeout = 3
      server_login_retry = 1
      dns_nxdomain_ttl = 1
      tcp_user_timeout = 5000
      END
      exec /usr/sbin/pgbouncer /tmp/pgbouncer.ini

rate: 20/s
model: list-append
consistency: serializable
operations: [txn]
client: { command: python3 client.py, sendPause: true, image: *image }
