# Any server can serve a read, which is the default for the NATS key-value store.
extends: ../register.yaml
summary: NATS 2.9.10, with reads from any server
client: python3 ../client.py direct
