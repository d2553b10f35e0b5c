# A rolling upgrade from Debian 12's release, with a kill of the leader while the versions are mixed.
# The writes are unconditional, because the old release has a bug in conditional ones (../known/4320.yaml).
name: nats-upgrade
system: ./previous.yaml
rate: 100/s
clientsMax: 10
model: register
keys: { count: 20, rotateAfterOps: 50 }
operations: [{ f: read }, { f: write, value: unique }]
nemesis:
  sequential: true
  faults:
    - { fault: upgrade, to: next, nodes: [[n1, n2]], rollback: false, for: 2s }
    - { fault: kill, nodes: leader, for: 2s }
    - { fault: upgrade, to: next, nodes: n3, rollback: false, for: 2s }
check:
  - { checker: staleness, versionsMax: 0, settled: 1s }
  - { checker: stats }
