# Each replicated system reports its leader, and syncs a write before it acknowledges it.
extends: ./base.yaml
leader: { http: GET /status, isLeader: "${body.role === 'leader'}", term: "${body.term}" }
data: /data
survives: [kill, pause, partition, lose-messages, slow-links, power-loss, clock, disk-errors]
