# stale-context.yaml with graceful stops instead of crashes.
name: openldap-stale-context-control
summary: the servers converge after graceful restarts
system: ./one-provider.yaml
model: set
keys: { count: 1 }
timeout: 5s
groups:
  - { name: writer, node: n1, rate: 10/s, clientsMax: 1, operations: [{ f: add }] }
  - { name: readers, clients: 2, rate: 5/s, clientsMax: 2, operations: [{ f: read }] }
phases:
  - { name: writes, until: { writes: 30 } }
  - name: idle
    groups: [readers]
    duration: 25s
    script: [{ after: 1s, fault: kill, signal: SIGTERM, nodes: n1 }, { after: 1s, heal: kill }]
nemesis:
  script:
    - { until: { writes: 10 }, fault: kill, signal: SIGTERM, nodes: n2 }
    - { until: ready, heal: kill }
# The consumer is down for about 6 s, and retries every second.
check: [{ checker: staleness, within: 20s }, { checker: stats, okAtLeast: 10 }]
