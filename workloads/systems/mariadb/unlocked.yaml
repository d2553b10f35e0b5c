# Transactions that read without a lock, at MariaDB's default isolation level. A run finds lost updates.
extends: ./system.yaml
summary: MariaDB with Galera, without locking reads
client: { command: python3 client.py unlocked }
