# All etcd nodes lose power at once, and acknowledged puts are lost.
name: etcd-power-loss
system: ./no-fsync.yaml
clients: 3
clientsMax: 3
duration: 12s
rate: 100/s
timeout: 2s
keys: { count: 5 }
operations: [{ f: get }, { f: put, weight: 2, value: unique, version: latest }]
nemesis:
  quiet: { first: 2s, last: 2s }
  faults: [{ fault: power-loss, nodes: all, survives: none, for: 1s }]
after: { settle: 1s, readEveryKey: true }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 10 }]
