# One Redis server that syncs its log before it acknowledges a write.
extends: ./everysec.yaml
summary: one Redis server with appendfsync always
env: { APPENDFSYNC: always }
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]
