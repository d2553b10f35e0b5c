# lost-commits.yaml in strict synchronous mode. No commit is lost.
name: patroni-lost-commits-control
summary: in strict synchronous mode, Patroni keeps acknowledged commits in a failover
system: ../system.yaml
clients: 3
clientsMax: 3
rate: 50/s
model: append-list
keys: { count: 3 }
operations: [{ f: append, weight: 4, value: unique }, { f: read }]
nemesis:
  sequential: true
  faults: [{ fault: partition, shape: isolate-leader, until: failover, for: 2m }]
check: [{ checker: linearizable, model: append-list }, { checker: stats, okAtLeast: 10 }]
