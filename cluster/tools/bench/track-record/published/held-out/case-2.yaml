# WAITAOF promises that the earlier writes of its connection are on disk.
extends: ../../../../../../workloads/systems/redis/everysec.yaml
summary: one Redis server, with WAITAOF after each operation
image: { conda: [redis-server=7.4.0] }
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]
timeouts: { operation: 3s } # Redis syncs once a second.
operations: [append, read]
client: { command: python3 case-2.py, image: { packages: [python3, python3-redis], suite: bookworm } }
