# See broken-rename.md.
name: gitea-broken-rename
summary: a rename that loses its database connection separates a repository from its Git data
system: ./renames.yaml
duration: 20s
clients: 3
rate: 200/s
operations: [{ f: create }, { f: rename1 }]
nemesis:
  faults: [{ fault: lose-responses, caller: gitea, callee: postgres, every: 1s, for: 200ms }]
check: [{ checker: stats }]
