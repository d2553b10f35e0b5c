# Read-only transactions on the leader, which "always yield fresh results" according to ovsdb(7).
extends: ../system.yaml
system: ovsdb
client: { command: python3 ../client.py leader }
