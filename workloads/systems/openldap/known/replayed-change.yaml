# One of two providers crashes while it applies a change from the other. replayed-change.md has the analysis.
name: openldap-replayed-change
summary: after a crash of one provider, a refresh discards acknowledged writes
system: ../system.yaml
nodes: 2
keys: { count: 1 }
operations: [{ f: add }]
timeout: 5s
groups:
  - { name: first, node: n1, rate: 5/s, clientsMax: 1 }
  - { name: second, node: n2, rate: 5/s, clientsMax: 1 }
phases:
  - { name: crash, groups: [first], until: ready }
  - { name: return, groups: [second], duration: 12s }
nemesis:
  script:
    # The slow disk lets the kill land between the commit of a change and the commit of its log entry.
    - { until: { writes: 5 }, fault: disk, kind: slow, slowBy: 400ms, nodes: n2 }
    - { until: { log: "syncrepl_message_to_op: rid=001 tid" }, after: 1s, fault: kill, nodes: n2 }
    - { heal: disk }
    # n2 accepts writes before it catches up.
    - { fault: partition, groups: [[n1], [n2]] }
    - { after: 1s, heal: kill }
    - { until: ready }
    - { until: { writes: 5 }, heal: partition }
check: [{ checker: convergence, model: set }, { checker: stats, okAtLeast: 10 }]
