name: search-raft-kv
system: raft-kv
nodes: 5
randomStreams: separate
after:
  settle: 2400ms
model: append-list
clients: 20
clientsMax: 200
route: pinned
rate: 240/s
keys:
  count: 1
  choose: zipf
  rotateAfterOps: 40
operations:
  - { f: append, weight: 12 }
  - { f: read, weight: 2 }
check:
  - { checker: linearizable, model: append-list }
  - { checker: answers }
  - { checker: recovery, within: 120000ms }
  - { checker: liveness, within: 120000ms }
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
    - { fault: transfer, to: follower, when: { event: commit, oncePer: 1200ms }, after: 0ms..60ms, for: 1ms..120ms }
    - { fault: partition, shape: isolate-leader, when: { event: candidate, oncePer: 1ms }, after: 0ms..0ms, for: 600ms..1200ms }
    - { fault: clog, from: event-node, to: [ follower, minority ], when: { event: [ send preVote, send preVoteReply, send requestVote, send requestVoteReply, send appendEntries, send appendEntriesReply, send installSnapshot, send installSnapshotReply, send timeoutNow ], oncePer: 10800ms }, for: 1200ms..2400ms }
    - { fault: partition, shape: isolate-leader, every: 9000ms..11700ms, for: 2100ms..3000ms }
options:
  electionTimeoutMinMs: 300
  electionTimeoutMaxMs: 1200
  heartbeatMs: 50
  batchEntriesMax: 1
  snapshotEntriesMax: 12
  snapshotChunkChars: 100
  initialVoters: 0
  leaseReads: true
  clockDriftPermille: 50
  sessionsMax: 1000
