# deposed-leader.yaml with an isolated follower instead of the leader.
name: nats-deposed-leader-control
summary: NATS serves no stale reads if its leader stays
system: ../current.yaml
clients: 6
clientsMax: 6
duration: 20s
rate: 100/s
keys: { count: 2 }
operations: [{ f: get, weight: 4 }, { f: put, value: unique, version: latest }]
nemesis:
  quiet: { first: 2s, last: 2s }
  script: [{ fault: partition, shape: isolate, nodes: follower }, { after: 12s, heal: partition }]
after: { settle: 1s }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 10 }]
