# Unconditional writes, which avoid the bugs that old releases have in conditional ones.
extends: ./known/nats-2.9.10.yaml
summary: the NATS JetStream key-value store, with unconditional writes
model: register
operations: [read, write]
timeouts: { recovery: 60s } # After a restart of all servers, JetStream needs two elections.
