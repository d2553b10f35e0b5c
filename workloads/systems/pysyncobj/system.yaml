# PySyncObj, the Raft library of Patroni's built-in store, with a journal and a dump file: https://github.com/bakwc/PySyncObj
# The promise under test is Raft's: replicated operations are linearizable. Reads are replicated too.
system: pysyncobj
summary: Lists that PySyncObj replicates with Raft
image: { packages: [python3-pysyncobj], suite: trixie }
nodes: 3
port: 8080
files: { /server.py: ./server.py }
# The default is 5000 entries, which a short test would never reach.
env: { COMPACT_AFTER: "100" }
command: python3 /server.py ${node} ${others.join(" ")}
version: python3 -c 'from pysyncobj.version import VERSION; print(VERSION)'
data: /data
# `power-loss` is omitted, because the journal is never synced: https://github.com/bakwc/PySyncObj/issues/84
survives: [kill, pause, partition, lose-messages, slow-links]
maxValueSize: 16kB
rate: 30/s
timeouts: { operation: 3s }

model: append-list
operations:
  append: { http: "POST /append/${key}/${encodeURIComponent(value)}" }
  read: { http: "POST /read/${key}", value: "${body}" }
fail: ["^503 .(QUEUE_FULL|MISSING_LEADER|DISCARDED|NOT_LEADER)"]
leader: { http: POST /status, isLeader: "${body.state === 2}", term: "${body.raft_term}" }

# A restart resets the Raft term, which can hide other bugs from a search: https://github.com/bakwc/PySyncObj/issues/201
variants:
  faults:
    all: {}
    no-kills: { survives: [pause, partition, lose-messages, slow-links] }
