# A workload defines the client operations, the faults and the checks.
# Run it in Docker, or with local processes if Docker is unavailable: npx whitewater run workload.yaml
# Run it in the simulator, which takes seconds: npx whitewater run workload.yaml --driver sim
# Check it after an edit: npx whitewater validate workload.yaml
name: workload
summary: conditional puts on a few keys while leaders are killed and partitioned

# The system under test (npx whitewater list systems).
system: raft-kv
nodes: 5

# Operations start at `rate`, regardless of responses.
# Without `rate`, each client finishes one operation before it starts the next.
clients: 8
rate: 200/s
duration: 20s
keys: { count: 5 }

# Operations start in random bursts, and other clients race one write in five for the same key.
arrivals: poisson
collisions: 20%

# Operations are chosen at random by weight.
# A put succeeds only if the key still has the version that the client last saw.
operations:
  - { f: get, weight: 1 }
  - { f: put, weight: 1, value: unique, version: last-seen }

# The faults to inject (npx whitewater list faults).
# You can also name a built-in schedule (npx whitewater list schedules):
# nemesis: partitions
nemesis:
  quiet: { first: 2s, last: 4s } # no faults at the start and at the end
  faults:
    - { fault: kill, nodes: leader, every: 6s, for: 1s..3s }
    - { fault: partition, shape: [isolate-leader, halves], every: 7s, for: 2s..4s }

# The checks to run on the history (npx whitewater list checkers).
check:
  # The history must be linearizable.
  - { checker: linearizable, model: versioned-kv }
  # The system must serve requests within 10s after a majority is back.
  - { checker: recovery, within: 10s }
  # A run with fewer acknowledged writes proves nothing, so its verdict is vacuous.
  - { checker: stats, okAtLeast: 100 }
