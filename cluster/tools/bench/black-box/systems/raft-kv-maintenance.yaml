# raft-kv with a spare, membership changes and leadership transfers. ../operator.ts implements the commands.
system: raft-kv
extends: ./replicated.yaml
model: versioned-kv
operations: [get, put]
nodes: 4
spares: 1
join: simulated
leave: simulated
members: simulated
admin: { transfer: simulated }
maintenance: { membership: true, admin: [transfer] }
env: { LEASE_READS: "${variant.leaseReads}" }
variants:
  leaseReads: [false, true]
