name: kvraft1
summary: clerks send requests while leaders are isolated and servers are killed
system: ./system.yaml
clients: 12
# Longer than a leader stays isolated, so that its clerks report the outcome of the requests that they sent to it.
timeout: 6s
keys: { count: 12, rotateAfterOps: 100 }
operations: [{ f: get, weight: 2 }, { f: put, weight: 3, value: unique, version: last-seen }]
nemesis:
  sequential: true
  faults:
    # Several times, because a deposed leader's uncommitted entries are where most labs go wrong.
    - { fault: partition, shape: deafen-leader, until: failover, for: 30s }
    - { fault: kill, nodes: leader, until: failover, for: 30s }
    - { fault: partition, shape: deafen-leader, until: failover, for: 30s }
    - { fault: lose-messages, replies: 10%, for: 2s }
    - { fault: partition, shape: deafen-leader, until: failover, for: 30s }
    - { fault: kill, nodes: all, for: 1s }
    - { fault: partition, shape: deafen-leader, until: failover, for: 30s }
    - { fault: pause, nodes: leader, until: failover, for: 30s }
    - { fault: partition, shape: deafen-leader, until: failover, for: 30s }
after: { settle: 2s }
check: [{ checker: linearizable, model: versioned-kv }, { checker: recovery, within: 30s }, { checker: stats }]
