# A rolling upgrade from Debian 12's release, with a kill of the leader while the versions are mixed.
name: etcd-upgrade
system: ./previous.yaml
rate: 100/s
clientsMax: 10
keys: { count: 20, rotateAfterOps: 100 }
operations:
  - { f: get, weight: 100 }
  - { f: put, weight: 100, value: unique, version: latest }
  - { f: revision }
  - { f: compact }
  - { f: defragment }
nemesis:
  sequential: true
  faults:
    - { fault: upgrade, to: next, nodes: [[n1, n2]], rollback: false, for: 2s }
    - { fault: kill, nodes: leader, for: 2s }
    - { fault: upgrade, to: next, nodes: n3, rollback: false, for: 2s }
check:
  - { checker: linearizable, model: versioned-kv }
  - { checker: stats }
