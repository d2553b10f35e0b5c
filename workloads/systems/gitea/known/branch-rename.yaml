# See branch-rename.md.
name: gitea-branch-rename
summary: a failed rename of a branch still changes Git
system: ./branches.yaml
duration: 2m
operations: [{ f: renameBranch }]
trials: { only: ["renameBranch@gitea:postgres:COMMIT 08e7:1:reset-before"] }
check: [{ checker: trials }]
