# Two shards behind a router. Jepsen's replica sets had three members. These have one, so that they fit a small machine.
system: mongodb-sharded
image: { conda: [mongodb=4.2.6] }
port: 27017
data: /data/db
command: |
  mkdir -p /data/db
  exec mongod ${role === "config" ? "--configsvr" : "--shardsvr"} --replSet ${node} --port 27017 --bind_ip_all --dbpath /data/db \
    --quiet --wiredTigerCacheSizeGB 0.25 --oplogSize 100 --setParameter transactionLifetimeLimitSeconds=3
roles:
  router: { nodes: 1, needs: all, leader: false, data: false, command: "mongos --configdb n2/n2:27017 --bind_ip_all --quiet" }
  config: { nodes: 1, needs: all, leader: false }
  shard: { nodes: 2, needs: all, leader: false }
entry: router
setup:
  - |
    mongo --quiet --nodb --eval 'for (const host of ["n2", "n3", "n4"]) {
      const admin = new Mongo(host).getDB("admin");
      if (!admin.isMaster().setName) assert.commandWorked(admin.runCommand({ replSetInitiate: { _id: host, members: [{ _id: 0, host }] } }));
    }'
  - |
    mongo --quiet --eval '[sh.addShard("n3/n3:27017"), sh.addShard("n4/n4:27017"), sh.enableSharding("own"),
      sh.shardCollection("own.lists", { _id: "hashed" })].forEach((result) => assert.commandWorked(result))'
version: mongod --version
timeouts: { start: 3m, setup: 3m, recovery: 60s }
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]
model: list-append
operations: [txn]
consistency: snapshot-isolation
client:
  command: python3 ../../../../../../workloads/systems/mongodb/client.py snapshot majority
  shared: true
  image: { packages: [python3, python3-pymongo, python3-pymongo-ext, python3-bson-ext], suite: trixie }
