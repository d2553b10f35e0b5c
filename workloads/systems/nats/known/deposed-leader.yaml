# A leader that was isolated keeps serving reads for a moment after it rejoins. The documentation promises linearizable
# writes, but only "more consistent" reads from the leader: https://docs.nats.io/nats-concepts/jetstream
name: nats-deposed-leader
summary: a deposed NATS leader serves stale reads
system: ../current.yaml
clients: 6
clientsMax: 6
duration: 20s
rate: 100/s
keys: { count: 2 }
operations: [{ f: get, weight: 4 }, { f: put, value: unique, version: latest }]
nemesis:
  quiet: { first: 2s, last: 2s }
  script: [{ fault: partition, shape: isolate, nodes: leader }, { after: 12s, heal: partition }]
after: { settle: 1s }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 10 }]
