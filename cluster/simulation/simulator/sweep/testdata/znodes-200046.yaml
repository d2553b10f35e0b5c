name: search-znodes
system: znodes
nodes: 3
randomStreams: separate
after:
  settle: 2400ms
model: znodes
clients: 3
clientsMax: 200
route: random
rate: 60/s
keys:
  count: 2
  choose: zipf
  rotateAfterOps: 600
operations:
  - { f: get, weight: 50 }
  - { f: sync-get, weight: 40 }
  - { f: watch, weight: 60 }
  - { f: create, weight: 40 }
  - { f: set, weight: 160 }
  - { f: delete, weight: 8 }
  - { f: create-ephemeral, weight: 30 }
  - { f: create-sequential, weight: 12 }
  - { f: move-session, weight: 4 }
  - { f: drop-session, weight: 4 }
check:
  - { checker: znodes, fresh: after-sync, expiresWithin: 7s }
  - { checker: recovery, within: 20000ms }
  - { checker: liveness, within: 20000ms }
  - { checker: stats, okAtLeast: 10 }
duration: 14400ms
timeout: 900ms
nemesis:
  quiet:
    first: 600ms
    last: 200ms
  overlap: true
  swarm: true
  faults:
    - { fault: partition, shape: [ isolate, halves, one-way, bridge, majorities-ring ], every: 1350ms..2025ms, for: 630ms..900ms }
    - { fault: pause, nodes: [ leader, leader, random, minority ], every: 1350ms..2025ms, for: 630ms..900ms }
    - { fault: late-messages, interval: 1s, onChange: 100%, withhold: 30%, for: 14400ms }
    - { fault: disk, kind: slow, nodes: leader, slowBy: 5ms..60ms, for: 14400ms }
options:
  snapshotEntriesMax: 2
