# power-loss.yaml with a kill instead of the power loss. No write is lost.
name: nats-power-loss-control
system: ./register.yaml
clients: 3
clientsMax: 3
duration: 12s
rate: 100/s
timeout: 2s
keys: { count: 20 }
operations: [{ f: write, weight: 2, value: unique }, { f: read }]
nemesis:
  quiet: { first: 2s, last: 2s }
  faults: [{ fault: kill, nodes: all, for: 1s }]
after: { settle: 1s, readEveryKey: true }
check: [{ checker: linearizable, model: register }, { checker: stats, okAtLeast: 10 }]
