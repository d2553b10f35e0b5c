# Without any fault, a read misses a commit that another node has acknowledged. Jepsen reported it as MDEV-38999:
# https://jepsen.io/analyses/mariadb-galera-cluster-12.1.2
name: mariadb-38999
summary: by default, Galera serves stale reads
system: ./mariadb-11.8-default-reads.yaml
clients: 6
clientsMax: 6
model: append-list
keys: { count: 1, rotateAfterOps: 200 }
operations: [{ f: append, value: unique }, { f: read, weight: 3 }]
phases: [{ name: load, until: { writes: 1000 }, duration: 3m }]
check: [{ checker: linearizable, model: append-list }, { checker: stats, okAtLeast: 10 }]
