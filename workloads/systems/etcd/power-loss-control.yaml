# power-loss.yaml with the default settings. No write is lost.
name: etcd-power-loss-control
system: ./known/etcd-3.4.23.yaml
clients: 3
clientsMax: 3
rate: 100/s
timeout: 2s
keys: { count: 5 }
operations: [{ f: get }, { f: put, weight: 2, value: unique, version: latest }]
phases:
  - { name: before, until: { writes: 200 } }
  - name: outage
    until: restart
    faults: [{ at: 0s, fault: power-loss, nodes: all, survives: none, for: 1s }]
  - { name: after, until: { writes: 10 } }
after: { settle: 1s, readEveryKey: true }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 10 }]
