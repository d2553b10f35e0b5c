# first-connection.md has the analysis.
name: bullmq-first-connection
summary: a worker that starts while PostgreSQL is down never connects
system: ../system.yaml
rate: 10/s
duration: 14s
operations: [{ f: add }]
nemesis:
  overlap: true
  faults:
    - { at: 1s, fault: kill, nodes: postgres, for: 9s }
    - { at: 2s, fault: kill, nodes: worker, for: 1s }
check: [{ checker: stats, okAtLeast: 10 }]
