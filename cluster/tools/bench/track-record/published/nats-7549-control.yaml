extends: ./nats-7549.yaml
survives: [kill, pause, partition, lose-messages, slow-links]
