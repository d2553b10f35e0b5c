# yaml-language-server: $schema=./workload.schema.json
name: search-kvsrv
summary: each seed chooses the configuration, load and faults (simulator only)
system: kvsrv
search: true
