name: kvsrv
summary: clerks send requests while requests and responses are dropped
system: ./system.yaml
clients: 8
duration: 30s
keys: { count: 4, rotateAfterOps: 200 }
operations: [{ f: get, weight: 2 }, { f: put, weight: 1 }, { f: append, weight: 1 }]
nemesis:
  faults:
    - { fault: lose-messages, requests: 10%, replies: 10%, every: 5s..6s, for: 4s }
    - { fault: pause, nodes: all, every: 10s..12s, for: 2s }
after: { settle: 2s }
check: [{ checker: linearizable, model: kv }, { checker: recovery }, { checker: stats }]
