# unhandled-rejection.md has the analysis.
name: graphile-worker-unhandled-rejection-control
summary: the process survives if the responses are only late
system: ../system.yaml
duration: 9s
rate: 15/s
operations: [{ f: add }]
nemesis:
  faults:
    - { at: 1s, fault: delay-responses, caller: worker, callee: postgres, for: 6s }
check: [{ checker: stats, okAtLeast: 10 }]
