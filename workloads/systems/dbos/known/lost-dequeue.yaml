# lost-dequeue.md has the analysis.
name: dbos-lost-dequeue
summary: workflows stay PENDING if the response to the commit of their dequeue is lost
system: ../system.yaml
rate: 10/s
duration: 25s
operations: [{ f: add }]
nemesis:
  faults:
    - { at: 1s, fault: lose-responses, caller: worker, callee: postgres, for: 20s }
check: [{ checker: stats, okAtLeast: 10 }]
