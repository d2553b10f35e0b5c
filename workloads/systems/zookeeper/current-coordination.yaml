# Sessions, watches, and ephemeral and sequential znodes on the current release.
extends: ./current.yaml
system: zookeeper-coordination
summary: ZooKeeper 3.9 sessions, watches and ephemeral znodes
model: znodes
operations: [get, sync-get, watch, create, create-ephemeral, create-sequential, set, delete, move-session, drop-session]
client: { command: python3 sessions.py, outstanding: 3 }
