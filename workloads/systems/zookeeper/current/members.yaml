# Removes n3 from the ensemble and adds it again, with a kill of the leader after each change.
name: zookeeper-members
system: ../current.yaml
rate: 100/s
clientsMax: 10
model: versioned-kv
keys: { count: 20, rotateAfterOps: 100 }
operations: [{ f: get }, { f: put, value: unique, version: latest }]
nemesis:
  sequential: true
  faults:
    - { fault: admin, order: leave, nodes: n3, for: 1s }
    - { fault: kill, nodes: leader, for: 1s }
    - { fault: admin, order: join, nodes: n3, for: 1s }
    - { fault: kill, nodes: leader, for: 1s }
check:
  - { checker: session-guarantees }
  - { checker: conditional-writes }
  - { checker: staleness, versionsMax: 0, settled: 1s }
  - { checker: stats }
