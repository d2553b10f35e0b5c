# Serializable reads may be stale, but every node catches up once the faults are healed.
extends: ./serializable.yaml
summary: etcd with serializable reads, which are eventually consistent
consistency: eventual
