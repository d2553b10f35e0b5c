name: gk30
summary: ""
system: gfs
nodes: 5
options:
  snapshotEntriesMax: 1
clients: 20
clientsMax: 200
route: follow
model: records
keys:
  count: 30
  choose: uniform
operations:
  - weight: 20
    f: append
  - weight: 16
    f: write
  - weight: 2
    f: read
  - weight: 16
    f: read-tail
  - weight: 4
    f: create
  - weight: 2
    f: delete
  - weight: 1
    f: stat
randomStreams: separate
duration: 14400ms
rate: 30/s
timeout: 600ms
nemesis:
  quiet:
    first: 600ms
    last: 200ms
  overlap: true
  swarm: true
  faults:
    - fault: partition
      shape:
        - isolate-leader
        - deafen-leader
        - leader-in-minority
      every: 7200ms..10800ms
      for: 420ms..600ms
    - fault: clog
      nodes:
        - leader
        - leader
        - random
        - minority
      every: 10800ms..16200ms
      for: 2520ms..3600ms
    - fault: crash-point
      point:
        - before-replace
        - after-replace
      every: 3600ms..5400ms
      for: 420ms..600ms
    - fault: pause
      nodes: event-node
      when:
        event:
          - primary
          - send copied
          - send installSnapshot
          - candidate
          - send heartbeat
          - config
          - apply
          - send copy
          - send requestVoteReply
          - vote
          - send seal
          - commit
        oncePer: 21600ms
      after: 0s
      for: 1ms..24ms
    - fault: kill
      nodes: event-node
      when:
        event:
          - primary
          - send copied
          - send installSnapshot
          - candidate
          - send heartbeat
          - config
          - apply
          - send copy
          - send requestVoteReply
          - vote
          - send seal
          - commit
        oncePer: 21600ms
      after: 0s
      for: 1ms..2400ms
    - fault: partition
      shape: isolate
      nodes: event-node
      when:
        event:
          - primary
          - send copied
          - send installSnapshot
          - candidate
          - send heartbeat
          - config
          - apply
          - send copy
          - send requestVoteReply
          - vote
          - send seal
          - commit
        oncePer: 21600ms
      after: 0s
      for: 1ms..2400ms
    - fault: late-messages
      interval: 100ms
      onChange: 100%
      withhold: 30%
      for: 14400ms
after:
  heal: true
  settle: 5s
  readEveryKey: true
check:
  - checker: records
  - checker: recovery
    within: 20400ms
  - checker: liveness
    within: 20s
  - checker: stats
    okAtLeast: 10
