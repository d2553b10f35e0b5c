name: faults
system: ./store/pair.yaml
clients: 2
duration: 24s
rate: 10/s
timeout: 2s
operations: [{ f: append, value: unique }, { f: read }]
nemesis:
  faultLimits: beyond
  script:
    - { after: 1s, fault: clock, nodes: all, offset: -90s }
    - { after: 2s, heal: clock }
    - { after: 1s, fault: slow-links, nodes: all, latency: 100ms }
    - { after: 3s, heal: slow-links }
    - { after: 1s, fault: disk, nodes: n1, kind: slow, slowBy: 30ms }
    - { after: 3s, heal: disk }
    - { after: 1s, fault: power-loss, nodes: n1, survives: none }
    - { after: 1s, heal: power-loss }
after: { settle: 1s, readEveryKey: true }
check: [{ checker: linearizable, model: append-list }, { checker: stats, okAtLeast: 10 }]
