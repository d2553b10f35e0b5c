# See empty-issue.md.
name: gitea-empty-issue
summary: Gitea responds with status 201 and an empty issue when it loses a database connection
system: ./issues.yaml
duration: 20s
clients: 3
rate: 200/s
operations: [{ f: newRepo }, { f: newIssue, weight: 10 }]
nemesis:
  faults: [{ fault: lose-responses, caller: gitea, callee: postgres, every: 1s, for: 200ms }]
check: [{ checker: stats }]
