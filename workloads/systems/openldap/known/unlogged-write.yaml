# A provider crashes between the commit of a write and the commit of its log entry. unlogged-write.md has the analysis.
name: openldap-unlogged-write
summary: a write that a crash interrupts stays on the provider and never reaches the consumer
system: ./one-provider.yaml
keys: { count: 1 }
operations: [{ f: add }]
timeout: 5s
groups: [{ name: writer, node: n1, rate: 20/s, clients: 2, clientsMax: 2 }]
phases:
  - name: crashes
    duration: 20s
    faults:
      overlap: true
      faults:
        # The slow disk keeps the provider busy at a low rate.
        - { at: 0s, fault: disk, kind: slow, slowBy: 20ms, nodes: n1, for: 20s }
        - { when: { writes: 5 }, after: 0ms..300ms, fault: kill, nodes: n1, for: 500ms }
  - { name: recovery, until: { writes: 20 } }
check: [{ checker: convergence, model: set }, { checker: stats, okAtLeast: 10 }]
