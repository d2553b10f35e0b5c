# lost-dequeue.md has the analysis.
name: dbos-lost-dequeue-control
summary: all workflows finish if the responses are only late
system: ../system.yaml
rate: 10/s
duration: 10s
operations: [{ f: add }]
nemesis:
  faults:
    - { at: 1s, fault: delay-responses, caller: worker, callee: postgres, for: 5s }
check: [{ checker: stats, okAtLeast: 10 }]
