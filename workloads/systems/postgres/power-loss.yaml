# PostgreSQL loses power under load, and acknowledged commits are lost.
name: postgres-power-loss
system: ./async-commit.yaml
clients: 3
clientsMax: 3
rate: 100/s
timeout: 2s
keys: { count: 5 }
operations: [{ f: append, weight: 4, value: unique }, { f: read }]
phases: [{ name: load, until: { writes: 750 }, duration: 3m }]
nemesis:
  faults: [{ fault: power-loss, nodes: all, survives: none, when: { writes: 200 }, for: 1s }]
after: { settle: 1s, readEveryKey: true }
check: [{ checker: linearizable, model: append-list }, { checker: stats, okAtLeast: 10 }]
