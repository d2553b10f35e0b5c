# Replaces n3 with a new, empty member, and kills the leader while that member catches up.
name: etcd-members
system: ../current.yaml
duration: 45s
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
  every: 20s
  script:
    - { after: 2s, fault: admin, order: retire, nodes: n3, id: retire }
    - { fault: kill, nodes: n3, id: stop }
    - { fault: admin, order: replace-n3, nodes: n1, id: replace }
    - { after: 1s, heal: stop }
    - { after: 0ms..500ms, fault: kill, nodes: [n1, n2], id: crash }
    - { after: 2s, heal: crash }
check:
  - { checker: linearizable, model: versioned-kv }
  - { checker: stats }
