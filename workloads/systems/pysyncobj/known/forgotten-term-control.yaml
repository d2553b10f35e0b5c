# forgotten-term.yaml without the restart of n1 and n2, so the term never goes back.
name: pysyncobj-forgotten-term-control
summary: an outdated node loses the election while one node remembers the term
system: ./long-log.yaml
clients: 6
rate: 15/s
duration: 45s
keys: { count: 2 }
operations: [{ f: append }]
nemesis:
  script:
    # Two failovers raise the term.
    - { fault: pause, nodes: leader }
    - { until: new leader, heal: pause }
    - { after: 2s, fault: pause, nodes: leader, id: again }
    - { until: new leader, heal: again }
    - { after: 3s, fault: kill, nodes: n3, id: outdated }
    - { until: { writes: 10 }, fault: kill, nodes: n1 }
    - { after: 1s, heal: outdated }
check: [{ checker: linearizable, model: append-list }]
