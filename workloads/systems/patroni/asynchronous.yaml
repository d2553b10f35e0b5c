# Patroni's default mode. The primary acknowledges a commit before a standby has it, so a failover can lose commits.
extends: ./system.yaml
summary: PostgreSQL with Patroni and etcd, in asynchronous mode
env: { MODE: "off" }
