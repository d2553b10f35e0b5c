# Any server serves reads from its local state, even when it is isolated. The documentation says so under "Consistency
# Guarantees": https://zookeeper.apache.org/doc/r3.9.3/zookeeperInternals.html
name: zookeeper-stale-reads
summary: an isolated ZooKeeper follower serves stale reads
system: ../current.yaml
keys: { count: 2 }
# A write to the isolated server blocks its client, so the readers never write.
groups:
  - { name: readers, clients: 3, rate: 80/s, operations: [{ f: get }] }
  - { name: writers, clients: 3, rate: 20/s, operations: [{ f: put, value: unique, version: latest }] }
phases:
  # The follower serves clients until it misses its leader.
  - { name: isolation, until: { log: Exception when following the leader } }
  - { name: majority, until: { writes: 30 } }
nemesis:
  script: [{ until: { writes: 20 }, fault: partition, shape: isolate, nodes: follower }]
after: { settle: 1s }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 10 }]
