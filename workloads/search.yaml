# yaml-language-server: $schema=./workload.schema.json
name: search
summary: each seed chooses the faults; with `--system`, the search of a system file
system: raft-kv
search: true
