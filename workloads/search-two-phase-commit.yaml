# yaml-language-server: $schema=./workload.schema.json
name: search-two-phase-commit
summary: each seed chooses the configuration, load and faults (simulator only)
system: two-phase-commit
search: true
