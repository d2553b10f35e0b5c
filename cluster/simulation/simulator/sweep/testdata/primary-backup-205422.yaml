name: search-primary-backup
system: primary-backup
nodes: 3
randomStreams: separate
after:
  settle: 5000ms
model: append-list
clients: 5
clientsMax: 200
route: follow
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
  - { checker: recovery, within: 11900ms }
  - { checker: liveness, within: 10000ms }
  - { checker: stats, okAtLeast: 10 }
duration: 8400ms
timeout: 900ms
nemesis:
  quiet:
    first: 350ms
    last: 200ms
  overlap: true
  swarm: true
  faults:
    - { fault: kill, nodes: [ leader, leader, random, minority ], every: 6300ms..9450ms, for: 1470ms..2100ms }
    - { fault: power-loss, nodes: [ leader, leader, random, minority ], every: 12600ms..18900ms, for: 1470ms..2100ms }
    - { fault: partition, shape: isolate-leader, when: { event: apply, oncePer: 1400ms }, after: 0ms..0ms, for: 1050ms..1750ms }
    - { nodes: event-node, fault: power-loss, when: { event: leader, oncePer: 140ms }, after: 0ms..140ms, for: 1ms..70ms }
    - { nodes: event-node, fault: partition, shape: isolate, when: { event: leader, oncePer: 140ms }, after: 0ms..35ms, for: 700ms..1400ms }
    - { fault: clog, from: event-node, to: [ follower, leader ], when: { event: [ send received, send state, send propose, start, answer, follower, view, apply ], oncePer: 1400ms }, after: 0ms..0ms, for: 1ms..14ms }
    - { fault: late-messages, interval: 300ms, onChange: 30%, withhold: 5%, for: 8400ms }
options: {}
