# A node does not store its term: https://github.com/bakwc/PySyncObj/issues/201
# After a restart, n1 and n2 commit writes in term 1. The outdated log of n3 ends in a higher term, so n3 wins an election.
name: pysyncobj-forgotten-term
summary: a restart resets the Raft term, and an outdated node then overwrites committed writes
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
    - { fault: kill, nodes: [[n1, n2]], id: restart }
    - { after: 1s, heal: restart }
    - { until: { writes: 10 }, fault: kill, nodes: n1 }
    - { after: 1s, heal: outdated }
check: [{ checker: linearizable, model: append-list }]
