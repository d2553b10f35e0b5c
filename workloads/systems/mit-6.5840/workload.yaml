name: kvraft1
summary: clerks work while leaders are cut off and servers are killed
system: ./system.yaml
clients: 12
duration: 30s
# Longer than a leader is cut off: then its clerks tell what became of what they asked it for.
timeout: 6s
keys: { count: 12, rotateAfterOps: 100 }
operations: [{ f: get, weight: 2 }, { f: put, weight: 3, value: unique, version: last-seen }]
nemesis:
  quiet: { first: 1s, last: 4s }
  faults:
    - { fault: partition, shape: deafen-leader, every: 5s..6s, for: 3s }
    - { fault: kill, nodes: [leader, all], every: 9s..12s, restartAfter: 1s }
    # An election may outlast the kill of a leader: here the clerks must go on meanwhile.
    - { fault: kill, nodes: follower, every: 12s..15s, restartAfter: 1s }
    - { fault: lose-messages, replies: 10%, every: 12s..15s, for: 2s }
after: { settle: 2s }
check: [{ checker: linearizable, model: versioned-kv }, { checker: recovery }, { checker: stats }]
