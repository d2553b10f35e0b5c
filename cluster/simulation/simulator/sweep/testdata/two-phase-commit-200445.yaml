name: search-two-phase-commit
system: two-phase-commit
nodes: 5
randomStreams: separate
after:
  settle: 4000ms
model: list-append
clients: 12
clientsMax: 12
route: follow
rate: 60/s
keys:
  count: 6
  choose: uniform
  rotateAfterOps: 60
operations:
  - { f: txn, weight: 8, length: 1..4 }
  - { f: txn, weight: 2, length: 2..3, shape: read }
  - { f: txn, weight: 1, length: 2, shape: read-then-write }
check:
  - { checker: transactions }
  - { checker: recovery, within: 34000ms }
  - { checker: liveness, within: 20000ms, heal: majority }
  - { checker: stats, okAtLeast: 10 }
duration: 24000ms
timeout: 900ms
nemesis:
  quiet:
    first: 1000ms
    last: 200ms
  overlap: true
  swarm: true
  faults:
    - { fault: crash, nodes: [ leader, all, all ], step: [ after-prepare, before-decision, after-decision, after-first-commit, before-answer, before-forget, before-prepared, before-vote, after-vote, before-acknowledge ], every: 18000ms..27000ms, for: 4200ms..6000ms }
    - { fault: partition, shape: leader-in-minority, when: { event: apply, oncePer: 4000ms }, after: 0ms..0ms, for: 1ms..900ms }
    - { nodes: event-node, fault: power-loss, when: { event: leader, oncePer: 400ms }, after: 0ms..400ms, for: 1ms..900ms }
    - { nodes: event-node, fault: power-loss, when: { event: apply, oncePer: 3000ms }, after: 0ms..0ms, for: 1ms..900ms }
    - { fault: partition, shape: leader-in-minority, when: { event: start, oncePer: 400ms }, after: 0ms..100ms, for: 1ms..900ms }
    - { fault: clog, nodes: event-node, when: { event: any, oncePer: 17500ms }, after: 0ms..5ms, for: 1ms..900ms }
    - { fault: late-messages, interval: 100ms, onChange: 10%, withhold: 30%, for: 24000ms }
    - { fault: late-requests, chance: 10%, delayUpTo: 5s, for: 24000ms }
options:
  shardsOfA: 4
  shardsOfB: 4
  shardsOfC: 4
  snapshotEntriesMax: 12
