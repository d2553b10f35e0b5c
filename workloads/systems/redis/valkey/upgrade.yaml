# A rolling upgrade from Redis 7.0, replicas first.
name: valkey-upgrade
system: ./previous.yaml
duration: 30s
rate: 100/s
clientsMax: 10
keys: { count: 20, rotateAfterOps: 100 }
operations: [{ f: append, weight: 4, value: unique }, { f: read }]
nemesis:
  script:
    - { after: 3s, fault: upgrade, to: next, nodes: [[n2, n3]], rollback: false, id: replicas }
    - { after: 5s, heal: replicas }
    - { fault: upgrade, to: next, nodes: n1, rollback: false, id: primary }
check:
  - { checker: linearizable, model: append-list }
  - { checker: stats }
