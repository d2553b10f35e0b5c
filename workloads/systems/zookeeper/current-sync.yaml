# Each client sends `sync` before it reads.
extends: ./current.yaml
system: zookeeper-sync
summary: ZooKeeper 3.9 with a sync before each read
client: { command: python3 client.py }
consistency: linearizable
# As in system.yaml, without the faults that let a replaced leader serve a stale read.
survives: [kill, lose-messages, slow-links, power-loss]
