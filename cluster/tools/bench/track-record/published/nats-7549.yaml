extends: ../../../../../workloads/systems/nats/current.yaml
# Conditional writes have other known bugs in this release.
model: register
operations: [read, write]
survives: [kill, pause, partition, lose-messages, slow-links, corruption]
