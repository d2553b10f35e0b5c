# All NATS servers lose power at once, and acknowledged writes are lost.
name: nats-power-loss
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
  faults: [{ fault: power-loss, nodes: all, survives: none, for: 1s }]
after: { settle: 1s, readEveryKey: true }
check: [{ checker: linearizable, model: register }, { checker: stats, okAtLeast: 10 }]
