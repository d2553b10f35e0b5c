# Any server serves reads from its local state, even when it is isolated. The documentation says so under "Consistency
# Guarantees": https://zookeeper.apache.org/doc/r3.9.3/zookeeperInternals.html
name: zookeeper-stale-reads
summary: an isolated ZooKeeper follower serves stale reads
system: ../current.yaml
clients: 6
clientsMax: 6
duration: 12s
rate: 100/s
keys: { count: 2 }
operations: [{ f: get, weight: 12 }, { f: put, value: unique, version: latest }]
nemesis:
  quiet: { first: 2s, last: 2s }
  script: [{ fault: partition, shape: isolate, nodes: follower }, { after: 5s, heal: partition }]
after: { settle: 1s }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 10 }]
