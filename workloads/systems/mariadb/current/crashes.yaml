# Crashes during partitions, and during state transfers. Jepsen saw Galera lose commits under the former.
# Only one node crashes at a time, because Galera needs an operator after all nodes have lost the primary component.
name: mariadb-crashes
system: ../current.yaml
duration: 120s
clients: 6
clientsMax: 6
rate: 200/s
model: append-list
keys: { count: 4, rotateAfterOps: 300 }
operations: [{ f: append, value: unique }, { f: read }]
nemesis:
  overlap: true
  quiet: { first: 3s, last: 20s }
  faults:
    - { fault: partition, shape: [isolate, bridge], every: 20s..30s, for: 3s..10s }
    - { fault: kill, every: 40s..60s, for: 12s } # The others wait 5 s for it.
    - { fault: pause, when: { log: Receiving IST }, every: 20s, nodes: random, for: 8s..10s } # The others wait 5 s for it too.
check: [{ checker: linearizable, model: append-list }, { checker: recovery }, { checker: stats }]
