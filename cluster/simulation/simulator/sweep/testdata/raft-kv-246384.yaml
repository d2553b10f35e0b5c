name: search-raft-kv
system: raft-kv
nodes: 6
randomStreams: separate
after:
  settle: 900ms
model: versioned-kv
clients: 10
clientsMax: 200
route: pinned
rate: 60/s
keys:
  count: 1
  choose: zipf
  rotateAfterOps: 100
operations:
  - { f: get, weight: 10 }
  - { f: put, weight: 20, version: latest }
  - { f: put, weight: 4, version: last-seen }
  - { f: put, weight: 1, version: random }
check:
  - { checker: linearizable, model: versioned-kv }
  - { checker: answers }
  - { checker: recovery, within: 20000ms }
  - { checker: liveness, within: 20000ms, heal: majority }
  - { checker: stats, okAtLeast: 10 }
duration: 12000ms
timeout: 300ms
nemesis:
  quiet:
    first: 225ms
    last: 200ms
  overlap: true
  swarm: true
  faults:
    - { fault: partition, shape: [ isolate-leader, deafen-leader, leader-in-minority ], every: 1800ms..2700ms, for: 420ms..600ms }
    - { fault: crash-point, nodes: leader, point: [ before-append, after-append ], every: 1350ms..2025ms, for: 210ms..300ms }
    - { fault: crash-point, point: [ before-replace, after-replace ], every: 2700ms..4050ms, for: 630ms..900ms }
    - { fault: pause, nodes: [ leader, leader, random, minority ], every: 2700ms..4050ms, for: 630ms..900ms }
    - { fault: partition, shape: isolate, nodes: event-node, when: { event: [ restored, send installSnapshot, send installSnapshotReply, apply, snapshot, persisted, start, send preVote ], oncePer: 900ms }, after: 0ms..0ms, for: 1ms..9ms }
    - { fault: pause, nodes: event-node, when: { event: [ restored, send installSnapshot, send installSnapshotReply, apply, snapshot, persisted, start, send preVote ], oncePer: 900ms }, after: 0ms..5ms, for: 1ms..1350ms }
    - { fault: late-messages, interval: 300ms, onChange: 100%, withhold: 30%, for: 12000ms }
options:
  electionTimeoutMinMs: 150
  electionTimeoutMaxMs: 450
  heartbeatMs: 25
  batchEntriesMax: 128
  snapshotEntriesMax: 5
  snapshotChunkChars: 2000
  initialVoters: 3
  leaseReads: false
  clockDriftPermille: 900
  sessionsMax: 1
