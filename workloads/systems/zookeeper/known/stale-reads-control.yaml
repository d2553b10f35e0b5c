# stale-reads.yaml with a `sync` before each read.
name: zookeeper-stale-reads-control
summary: an isolated ZooKeeper follower serves no reads after a sync
system: ../current-sync.yaml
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
