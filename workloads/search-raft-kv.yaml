# yaml-language-server: $schema=./workload.schema.json
name: search-raft-kv
summary: each seed chooses the cluster size, options, load and faults (simulator only; the default for `whitewater sim`)
system: raft-kv
search: true
