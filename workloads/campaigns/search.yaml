# yaml-language-server: $schema=./campaign.schema.json
name: search
summary: the search of every built-in system, in the simulator
budget: 8h
workloads: [search-raft-kv, search-kvsrv, search-primary-backup, search-two-phase-commit, search-znodes, search-gfs]
seeds: { count: 1000 }
