# yaml-language-server: $schema=./workload.schema.json
name: search-gfs
summary: each seed chooses the configuration, load and faults (simulator only)
system: gfs
search: true
