# These bugs were chosen before the defaults were tuned on those of ../bugs.yaml. Do not tune the defaults on them.
- name: held-out/case-1
  source: https://jepsen.io/analyses/mongodb-4.2.6
  affected: MongoDB 4.2.6, retried transactions across shards (SERVER-48307)
  control: MongoDB 4.2.8
  classes: [duplicate, read-skew, circular-flow, unrepeatable-read, phantom]
- name: held-out/case-2
  source: https://github.com/redis/redis/pull/13793
  affected: Redis 7.4.0, WAITAOF returns before the sync
  control: Redis 8.6.2
  classes: [lost-write, stale-read, rollback]
- name: held-out/case-3
  source: https://github.com/etcd-io/etcd/pull/11888
  affected: etcd 3.4.3, no restart after a crash during a snapshot
  control: etcd 3.4.23
  classes: [gave-up]
  prints: is out of range [
- name: held-out/case-4
  source: https://jepsen.io/analyses/mongodb-4.2.6
  affected: MongoDB 4.2.6, transactions with the default concerns lose writes
  control: snapshot reads and majority writes
  classes: [lost-write, incompatible-order]
