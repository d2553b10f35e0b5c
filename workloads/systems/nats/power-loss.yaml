# All NATS servers lose power at once, and acknowledged writes are lost.
name: nats-power-loss
system: ./register.yaml
clients: 3
clientsMax: 3
rate: 100/s
timeout: 2s
keys: { count: 20 }
operations: [{ f: write, weight: 2, value: unique }, { f: read }]
phases:
  - { name: before, until: { writes: 200 } }
  - name: outage
    until: restart
    faults: [{ at: 0s, fault: power-loss, nodes: all, survives: none, for: 1s }]
  - { name: after, until: { writes: 10 } }
after: { settle: 1s, readEveryKey: true }
check: [{ checker: linearizable, model: register }, { checker: stats, okAtLeast: 10 }]
