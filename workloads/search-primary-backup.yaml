# yaml-language-server: $schema=./workload.schema.json
name: search-primary-backup
summary: each seed chooses the configuration, load and faults (simulator only)
subject: primary-backup
search: true
