# A rolling upgrade from Debian 12's release, with a kill of the leader while the versions are mixed.
name: zookeeper-upgrade
system: ./previous.yaml
rate: 100/s
clientsMax: 10
model: versioned-kv
keys: { count: 20, rotateAfterOps: 100 }
operations: [{ f: get }, { f: put, value: unique, version: latest }]
nemesis:
  sequential: true
  faults:
    - { fault: upgrade, to: next, nodes: [[n1, n2]], rollback: false, for: 2s }
    - { fault: kill, nodes: leader, for: 2s }
    - { fault: upgrade, to: next, nodes: n3, rollback: false, for: 2s }
check:
  - { checker: session-guarantees }
  - { checker: conditional-writes }
  - { checker: staleness, versionsMax: 0, settled: 1s }
  - { checker: stats }
