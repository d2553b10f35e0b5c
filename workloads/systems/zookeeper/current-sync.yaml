# Each client sends `sync` before it reads.
extends: ./current.yaml
system: zookeeper-sync
summary: ZooKeeper 3.9 with a sync before each read
client: { command: python3 client.py }
