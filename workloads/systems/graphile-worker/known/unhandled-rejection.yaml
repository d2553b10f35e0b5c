# unhandled-rejection.md has the analysis.
name: graphile-worker-unhandled-rejection
summary: the process crashes if its connections break while a job runs
system: ../system.yaml
duration: 9s
rate: 15/s
operations: [{ f: add }]
nemesis:
  faults:
    - { at: 1s, fault: refuse-requests, caller: worker, callee: postgres, for: 6s }
check: [{ checker: stats, okAtLeast: 10 }]
