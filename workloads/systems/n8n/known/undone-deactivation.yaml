# See undone-deactivation.md.
name: n8n-undone-deactivation
summary: an edit undoes an acknowledged deactivation of a workflow, and its webhook stays live
system: ./workflows.yaml
duration: 3m
operations: [{ f: edit }, { f: deactivate }]
trials: { only: ["edit+deactivate"] }
check: [{ checker: trials }]
