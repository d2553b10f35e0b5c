# PostgreSQL with Patroni, which keeps its lease in the Kubernetes API. Build the Dockerfile, and load the image into your cluster.
#   whitewater run system.yaml --context NAME --allow agent
#
# Expected verdict: `valid`. With asynchronous.yaml, a failover can lose commits by design.
system: patroni-kubernetes
summary: PostgreSQL with Patroni on Kubernetes, in strict synchronous mode
kubernetes: { manifests: [./manifests] }
roles:
  db: { pods: { app: patroni }, port: 5432, needs: majority, leader: { label: { role: master } } }
entry: { service: primary }
setup:
  # No failover is possible until Patroni has registered a synchronous standby.
  - curl -fsS localhost:8008/cluster | grep -q sync_standby
version: patroni --version; postgres --version
# A failover waits for the lease to expire.
timeouts: { start: 3m, setup: 3m, restart: 2m, failover: 60s, recovery: 90s, operation: 4s }
model: append-list
operations: [append, read]
# The client runs on this machine, and needs psycopg2. With `confirmed`, reads wait for the synchronous standby.
client: python3 ../patroni/client.py confirmed
