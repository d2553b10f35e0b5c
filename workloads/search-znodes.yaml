# yaml-language-server: $schema=./workload.schema.json
name: search-znodes
summary: each seed chooses the configuration, load and faults (simulator only)
system: znodes
search: true
