# A replica that was detached from its master keeps serving reads, and never catches up.
name: detached-replica
system: ./replicas.yaml
clients: 3
duration: 5s
keys: { count: 4, rotateAfterOps: 200 }
operations: [{ f: append, value: unique }, { f: read }]
nemesis:
  script:
    - { after: 2s, fault: admin, order: detach, nodes: n3 }
after: { settle: 0s }
check: [{ checker: convergence, model: append-list }]
