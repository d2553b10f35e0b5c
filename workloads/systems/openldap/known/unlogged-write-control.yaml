# A shorter unlogged-write.yaml, with graceful stops instead of crashes.
name: openldap-unlogged-write-control
summary: the servers converge after graceful restarts
system: ./one-provider.yaml
keys: { count: 1 }
operations: [{ f: add }]
timeout: 5s
groups: [{ name: writer, node: n1, rate: 20/s, clients: 2, clientsMax: 2 }]
phases:
  - name: crashes
    duration: 8s
    faults:
      overlap: true
      faults:
        # The slow disk keeps the provider busy at a low rate.
        - { at: 0s, fault: disk, kind: slow, slowBy: 20ms, nodes: n1, for: 8s }
        - { when: { writes: 5 }, after: 0ms..300ms, fault: kill, signal: SIGTERM, nodes: n1, for: 500ms }
  - { name: recovery, until: { writes: 20 } }
check: [{ checker: convergence, model: set }, { checker: stats, okAtLeast: 10 }]
