# lost-subscription.md has the analysis.
name: ioredis-lost-subscription-control
summary: the subscription survives one outage
system: ../system.yaml
duration: 8s
rate: 20/s
operations: [{ f: publish }]
nemesis:
  faults:
    - { at: 1s, fault: refuse-requests, caller: api, callee: redis1, for: 4s }
check: [{ checker: stats, okAtLeast: 10 }]
