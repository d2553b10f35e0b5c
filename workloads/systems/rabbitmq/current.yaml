# RabbitMQ 4.0 with quorum queues and publisher confirms, in its safest configuration.
extends: ./system.yaml
system: rabbitmq-current
summary: RabbitMQ 4.0 with quorum queues, publisher confirms and Khepri
image: { packages: [rabbitmq-server], suite: trixie }
setup:
  - rabbitmqctl await_online_nodes ${nodes.length}
  # Khepri replicates the metadata with Raft, so partitions need no strategy: https://www.rabbitmq.com/docs/metadata-store
  - rabbitmqctl enable_feature_flag --experimental khepri_db
  # By default, 4.0 drops a message after 20 deliveries: https://www.rabbitmq.com/docs/quorum-queues#poison-message-handling
  - rabbitmqctl set_policy unlimited '.*' '{"delivery-limit":-1}' --apply-to quorum_queues
restartAll: true # Khepri replaces Mnesia.
version: dpkg-query -W rabbitmq-server erlang-base
