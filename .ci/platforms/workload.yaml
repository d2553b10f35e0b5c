name: platforms
system: ./store/system.yaml
clients: 2
duration: 16s
rate: 10/s
timeout: 2s
operations: [{ f: append, value: unique }, { f: read }]
nemesis:
  script:
    - { after: 1s, fault: clock, offset: 90s }
    - { after: 2s, fault: pause }
    - { after: 1s, heal: pause }
    - { after: 1s, heal: clock }
    - { after: 1s, fault: limit-memory, to: 50% }
    - { after: 2s, heal: limit-memory }
after: { settle: 1s, readEveryKey: true }
check: [{ checker: linearizable, model: append-list }, { checker: stats, okAtLeast: 10 }]
