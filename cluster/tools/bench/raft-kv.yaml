# The requests that the throughput benchmark sends to raft-kv. The nodes start from the built-in program, not from this file.
system: raft-kv
image: none
port: 1
model: versioned-kv
operations:
  put:
    http: PUT /kv/${key}
    body: { value: "${value}", version: "${version}" }
leader:
  http: GET /status
  isLeader: "${body.role === 'leader'}"
