name: search-two-phase-commit
system: two-phase-commit
nodes: 5
randomStreams: separate
after:
  settle: 4000ms
model: bank
clients: 3
clientsMax: 12
route: leader
rate: 60/s
keys:
  count: 4
  choose: uniform
operations:
  - { f: transfer, weight: 6 }
  - { f: read, weight: 1 }
check:
  - { checker: bank, total: 0 }
  - { checker: recovery, within: 20000ms }
  - { checker: liveness, within: 20000ms, heal: majority }
  - { checker: stats, okAtLeast: 10 }
duration: 24000ms
timeout: 300ms
nemesis:
  quiet:
    first: 1000ms
    last: 200ms
  overlap: true
  swarm: true
  faults:
    - { fault: power-loss, nodes: [ leader, leader, random, minority, majority, all ], every: 5000ms..7500ms, for: 0ms..300ms }
    - { fault: disk, nodes: [ leader, leader, random ], kind: [ full, write-errors, read-errors ], chance: 50%, every: 10000ms..15000ms, for: 210ms..300ms }
    - { fault: lose-messages, requests: 10%..30%, replies: 10%..30%, every: 5000ms..7500ms, for: 630ms..900ms }
    - { fault: clog, nodes: [ leader, leader, random, minority ], every: 5000ms..7500ms, for: 210ms..300ms }
    - { fault: slow-links, nodes: [ leader, all ], delayUpTo: 10ms..1000ms, every: 10000ms..15000ms, for: 210ms..300ms }
    - { fault: late-messages, interval: 100ms, onChange: 100%, withhold: 30%, for: 24000ms }
    - { fault: disk, kind: slow, nodes: all, slowBy: 5ms..8ms, for: 24000ms }
    - { fault: late-requests, chance: 5%, delayUpTo: 2s, for: 24000ms }
options:
  shardsOfA: 4
  shardsOfB: 4
  shardsOfC: 4
  snapshotEntriesMax: 1
