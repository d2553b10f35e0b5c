# power-loss.yaml with the default settings. No write is lost.
name: etcd-power-loss-control
system: ./known/etcd-3.4.23.yaml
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
