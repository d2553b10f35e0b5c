# power-loss.yaml with appendfsync always. No write is lost.
name: redis-power-loss-control
system: ./always.yaml
clients: 3
clientsMax: 3
duration: 12s
rate: 100/s
timeout: 2s
keys: { count: 5 }
operations: [{ f: append, weight: 4, value: unique }, { f: read }]
nemesis:
  quiet: { first: 2s, last: 2s }
  faults: [{ fault: power-loss, nodes: all, survives: none, every: 4s, for: 1s }]
after: { settle: 1s, readEveryKey: true }
check: [{ checker: linearizable, model: append-list }, { checker: stats, okAtLeast: 10 }]
