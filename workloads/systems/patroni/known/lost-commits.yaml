# An isolated primary acknowledges commits until it demotes itself, and pg_rewind erases them after the failover.
# Documented under "Asynchronous mode durability": https://patroni.readthedocs.io/en/latest/replication_modes.html
name: patroni-lost-commits
summary: in its default mode, Patroni loses acknowledged commits in a failover
system: ../asynchronous.yaml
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
