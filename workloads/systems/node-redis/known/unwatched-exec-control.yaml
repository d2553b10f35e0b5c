# unwatched-exec.md has the analysis.
name: node-redis-unwatched-exec-control
summary: WATCH guards each transaction if the responses are only late
system: ../system.yaml
duration: 8s
rate: 30/s
operations: [{ f: append }]
nemesis:
  faults:
    - { at: 1s, fault: delay-responses, caller: api, callee: redis1, for: 4s }
check: [{ checker: stats, okAtLeast: 10 }]
