# The control of broken-rename.yaml.
name: gitea-broken-rename-control
summary: the same load is valid if the database's responses are only delayed
system: ./renames.yaml
duration: 20s
clients: 3
rate: 200/s
operations: [{ f: create }, { f: rename1 }]
nemesis:
  faults: [{ fault: delay-responses, caller: gitea, callee: postgres, every: 1s, for: 200ms }]
check: [{ checker: stats }]
