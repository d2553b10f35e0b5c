name: tiny
summary: ""
subject: kvsrv
nodes: 1
options: {}
clients: 3
clientsMax: 30
route: pinned
keys:
  count: 1
  choose: uniform
operations:
  - weight: 1
    f: get
  - weight: 1
    f: put
    value: unique
    version: last-seen
duration: 2s
rate: 10/s
timeout: 1s
nemesis:
  quiet:
    first: 200ms
    last: 200ms
  overlap: false
  faults:
    - fault: lose-messages
      nodes: all
      replies: 50%
      every: 1s
      for: 500ms
after:
  heal: true
  settle: 5s
  readEveryKey: true
check:
  - checker: linearizable
    model: versioned-kv
  - checker: stats
    okAtLeast: 1
