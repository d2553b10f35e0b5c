# A student's Raft key-value store from the 2025 and 2026 labs of MIT 6.5840. Each server is a process with a disk.
# `npx whitewater lab FOLDER` builds and tests it. For custom faults and campaigns, build the lab next to this file:
#   npx whitewater lab FOLDER --build .
#   npx whitewater run system.yaml
system: kvraft1
summary: the Raft-based key-value store of a 6.5840 lab
image: { build: ./image }
nodes: 3
port: 7000
command: serve ${index} ${nodes.map((n) => n + ":7000")} /data
# The command for runs without Docker.
local: ./lab serve ${index} ${addresses} "${folder}"
env:
  # The size of the Raft state, in bytes, at which a server takes a snapshot. -1 disables snapshots.
  MAXRAFTSTATE: -1
model: versioned-kv
operations: [get, put]
# The lab's clerks, one per client. Their output is in the run's logs/ folder.
client: { command: ./lab clerks, shared: true }
