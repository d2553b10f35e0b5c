# The same cluster, with publishers that do not wait for confirms. Messages are lost when a node fails.
extends: ./system.yaml
order: any # An unconfirmed message may still be in transit when the next one is sent.
restartAll: true # A power loss of all nodes is the most likely to lose messages.
client: { command: python3 client.py unconfirmed }
