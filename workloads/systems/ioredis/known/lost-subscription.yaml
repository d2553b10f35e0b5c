# lost-subscription.md has the analysis.
name: ioredis-lost-subscription
summary: a connection that breaks while it subscribes again ends the subscription for good
system: ../system.yaml
duration: 23s
rate: 20/s
operations: [{ f: publish }]
nemesis:
  faults:
    - { at: 1s, fault: lose-responses, caller: api, callee: redis1, for: 20s }
check: [{ checker: stats, okAtLeast: 10 }]
