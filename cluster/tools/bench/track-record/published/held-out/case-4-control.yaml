extends: ./case-4.yaml
summary: a MongoDB replica set, with snapshot reads and majority writes
client: { command: python3 ../../../../../../workloads/systems/mongodb/client.py snapshot majority }
