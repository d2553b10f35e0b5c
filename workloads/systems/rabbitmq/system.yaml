# RabbitMQ with quorum queues on three nodes. Run it with: npx whitewater run system.yaml
#
# Expected verdict: `valid`.
system: rabbitmq
# Debian 12 has RabbitMQ 3.10. For the official image, which has not been run, write `image: rabbitmq:4.1`.
image: { packages: [rabbitmq-server] }
user: rabbitmq
port: 5672
env: { RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: "+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none +stbt u" } # Reduces CPU use.
command: |
  cat > /etc/rabbitmq/rabbitmq.conf <<'END'
  loopback_users = none
  cluster_formation.peer_discovery_backend = classic_config
  ${nodes.map((name, at) => `cluster_formation.classic_config.nodes.${at + 1} = rabbit@${name}`).join("\n")}
  END
  # All nodes need the same cookie. Debian's package creates one, but the official image does not.
  cd; test -s .erlang.cookie || (umask 077; echo whitewater > .erlang.cookie)
  PATH=/usr/lib/rabbitmq/bin:$PATH
  RABBITMQ_LOGS=- exec rabbitmq-server
setup: rabbitmqctl await_online_nodes ${nodes.length}
timeouts: { start: 5m, setup: 5m, restart: 5m, recovery: 5m } # A node needs minutes to start on a busy machine.
# The data directory, which power loss and disk faults affect.
data: /var/lib/rabbitmq/mnesia
# The faults of the default run. A quorum queue syncs a message before it confirms it, so `power-loss` is included.
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]
# With Mnesia, nodes that restart while their last running peer is cut off may never finish booting, even after the partition heals.
# They exit with `timeout_waiting_for_tables`. Remove this line to test that, and a power loss of all nodes.
restartAll: false
model: queue
delivery: at-least-once # The broker requeues a message if its consumer disconnects before the ack.
operations: [enqueue, dequeue]
client: { command: python3 client.py, image: { packages: [python3, python3-pika] } }
