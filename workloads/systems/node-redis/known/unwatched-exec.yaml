# unwatched-exec.md has the analysis.
name: node-redis-unwatched-exec
summary: after a connection breaks, a transaction commits without its WATCH
system: ../system.yaml
duration: 14s
rate: 30/s
operations: [{ f: append }]
nemesis:
  faults:
    - { at: 1s, fault: lose-responses, caller: api, callee: redis1, for: 10s }
check: [{ checker: stats, okAtLeast: 10 }]
