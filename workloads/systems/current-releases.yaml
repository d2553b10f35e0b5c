# Debian 13's releases, each in the safest configuration that its documentation describes. A system file stands for its default
# run. workloads/systems/README.md has the results.
#
#   npx whitewater campaign current-releases.yaml
name: current-releases
summary: current releases of third-party systems under every family of faults
workloads:
  - nats/current.yaml
  - nats/current/disks.yaml
  - nats/current/mixed.yaml
  - nats/current/upgrade.yaml
  - zookeeper/current.yaml
  - zookeeper/current-coordination.yaml
  - zookeeper/current/disks.yaml
  - zookeeper/current/mixed.yaml
  - zookeeper/current/members.yaml
  - zookeeper/current/upgrade.yaml
  - redis/valkey.yaml
  - redis/valkey/disks.yaml
  - redis/valkey/mixed.yaml
  - redis/valkey/failover.yaml
  - redis/valkey/upgrade.yaml
  - etcd/current.yaml
  - etcd/current/disks.yaml
  - etcd/current/mixed.yaml
  - etcd/current/members.yaml
  - etcd/current/upgrade.yaml
  - patroni/system.yaml
  - patroni/current/failovers.yaml
  - patroni/current/operations.yaml
  - mariadb/current.yaml
  - mariadb/current/crashes.yaml
  - mariadb/current/operations.yaml
  - rabbitmq/current.yaml
  - rabbitmq/current/mixed.yaml
seeds: { count: 20 }
budget: 5h
maxVacuous: 5%
