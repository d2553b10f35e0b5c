# See undone-edit.md.
name: miniflux-undone-edit
summary: the refresh of a feed undoes an acknowledged edit of its settings
system: ./feeds.yaml
duration: 2m
operations: [{ f: edit }, { f: refresh }]
trials: { only: ["edit+refresh"] }
check: [{ checker: trials }]
