# The promises: the client follows the master and subscribes again, and WATCH guards a transaction.
# https://github.com/redis/ioredis#sentinel and https://redis.io/docs/latest/develop/using-commands/transactions/
extends: ../node-redis/system.yaml
system: ioredis
summary: ioredis 6.2.0 as a client of Redis with Sentinel
compose: ./compose.yaml
