# Transactions on a MongoDB replica set of three nodes. client.py runs them with the official driver, whose retries are on.
#   whitewater try system.yaml     starts it once and shows each request and response
#   whitewater run system.yaml     runs load and faults that suit the model, and prints a verdict
#
# Expected verdict: `valid`.
system: mongodb
summary: a MongoDB replica set, with snapshot reads and majority writes
# Whitewater uses the first available image: the registry's, or one that micromamba builds from conda-forge.
image: [mongo:8.0.23, { conda: [mongodb=8.0.23] }]
nodes: 3
port: 27017
# The official image sets this to 0, with which this release refuses to start on Linux 6.19 and later.
env: { GLIBC_TUNABLES: glibc.pthread.rseq=1 }
# A transaction that loses its connection blocks its documents until its lifetime ends, by default after 60 s.
command: |
  mkdir -p /data/db
  exec mongod --replSet own --bind_ip_all --dbpath /data/db --quiet --wiredTigerCacheSizeGB 0.25 --oplogSize 100 \
    --setParameter transactionLifetimeLimitSeconds=3
version: mongod --version
timeouts: { start: 3m, recovery: 60s }
# The data directory, which power loss and disk faults affect.
data: /data/db
# The faults of the default run. A majority syncs its journal before MongoDB acknowledges a commit, so `power-loss` is included.
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]
model: list-append
operations: [txn]
# The isolation level that the default run checks. It needs the read concern `snapshot` and the write concern `majority`.
consistency: snapshot-isolation
client:
  command: python3 client.py snapshot majority
  # As in an application, many threads use one instance of the driver.
  shared: true
  sendPause: true
  image: { packages: [python3, python3-pymongo, python3-pymongo-ext, python3-bson-ext], suite: trixie }
