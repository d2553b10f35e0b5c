# Removes a server from the ensemble, kills another, and adds the first one again.
name: zookeeper-members
system: ../current.yaml
duration: 75s
rate: 100/s
clientsMax: 10
model: versioned-kv
keys: { count: 20, rotateAfterOps: 100 }
operations: [{ f: get }, { f: put, value: unique, version: latest }]
nemesis:
  every: 22s
  script:
    - { after: 2s, fault: order, order: leave, nodes: each, id: leave }
    - { after: 1s, fault: kill, nodes: random }
    - { after: 1s, heal: kill }
    - { after: 3s, fault: order, order: join, nodes: each, id: join }
check:
  - { checker: session-guarantees }
  - { checker: conditional-writes }
  - { checker: staleness, versionsMax: 0, settled: 1s }
  - { checker: stats }
