# Shrunk from the run tiny-1-dda60e6916d1. Finding: kvsrv with K1, stale write.
# This command reproduces it:
#   npx whitewater run THIS_FILE --driver sim --bug K1 --seed 1

name: tiny-shrunk
subject: kvsrv
nodes: 1
duration: 900ms
clients: 2
rate: 10/s
keys: { count: 1 }
operations:
  - { weight: 1, f: get }
  - { weight: 1, f: put, value: unique, version: last-seen }
nemesis:
  faults: []
check:
  - { checker: linearizable, model: versioned-kv }
  - { checker: stats, okAtLeast: 1 }
