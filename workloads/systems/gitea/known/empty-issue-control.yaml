# The control of empty-issue.yaml.
name: gitea-empty-issue-control
summary: the same load is valid if the database's responses are only delayed
system: ./issues.yaml
duration: 20s
clients: 3
rate: 200/s
operations: [{ f: newRepo }, { f: newIssue, weight: 10 }]
nemesis:
  faults: [{ fault: delay-responses, caller: gitea, callee: postgres, every: 1s, for: 200ms }]
check: [{ checker: stats }]
