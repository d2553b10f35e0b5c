# A student's key-value server from the 2025 and 2026 labs of MIT 6.5840. Each server is a process with a disk.
# `npx whitewater lab FOLDER` builds and tests it. For custom faults and campaigns, build the lab next to this file:
#   npx whitewater lab FOLDER --lab kvsrv1 --build .
#   npx whitewater run system.yaml
system: kvsrv1
summary: the key-value server of a 6.5840 lab
image: { build: ./image }
nodes: 1
port: 7000
command: serve ${index} ${nodes.map((n) => n + ":7000")} /data
# The command for runs without Docker.
local: ./lab serve ${index} ${addresses} "${folder}"
# The server keeps all data in memory, as the lab specifies, so it does not survive a kill.
survives: [pause, lose-messages, partition, slow-links]
model: versioned-kv
operations: [get, put]
# The lab's clerks, one per client. Their output is in the run's logs/ folder.
client: { command: ./lab clerks, shared: true }
