# first-connection.md has the analysis.
name: bullmq-first-connection-control
summary: a worker that has connected once survives the same outage
system: ../system.yaml
rate: 10/s
duration: 14s
operations: [{ f: add }]
nemesis:
  faults:
    - { at: 1s, fault: kill, nodes: postgres, for: 9s }
check: [{ checker: stats, okAtLeast: 10 }]
