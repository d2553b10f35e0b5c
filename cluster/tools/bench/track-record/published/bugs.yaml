# Bugs that others published. ../published-bugs.ts describes the keys.
- name: postgres-write-skew
  source: https://jepsen.io/analyses/postgresql-12.3
  affected: PostgreSQL 12.3, serializable
  control: PostgreSQL 13.2
  classes: [write-skew]
- name: mysql-lost-update
  source: https://jepsen.io/analyses/mysql-8.0.34
  affected: MySQL 8.0.33, repeatable read
  control: serializable
  classes: [lost-update]
- name: etcd-locks
  source: https://jepsen.io/analyses/etcd-3.4.3
  affected: etcd 3.4.3, locks as a mutex
  control: fencing tokens
  classes: [broken-lock]
- name: etcd-14370
  source: https://github.com/etcd-io/etcd/issues/14370
  affected: etcd 3.4.3, one node
  control: etcd 3.4.23
  # A single node has no stale replica, so each of these means that it forgot a write.
  classes: [lost-write, stale-read, rollback, duplicate-version]
- name: nats-7549
  source: https://github.com/nats-io/nats-server/issues/7549
  affected: NATS 2.10.27, with a sync after each write
  control: no damaged files
  classes: [lost-write, diverged]
  needsDamage: true
- name: etcd-18089
  source: https://github.com/etcd-io/etcd/issues/18089
  affected: etcd 3.4.23, watches
  control: etcd 3.5.16
  classes: [skipped-event]
  says: skipped the deletion
- name: etcd-15271
  system: etcd-18089
  source: https://github.com/etcd-io/etcd/issues/15271
  affected: etcd 3.4.23, watches
  control: etcd 3.5.16
  classes: [repeated-event, reordered-event]
- name: etcd-17529
  system: etcd-18089
  source: https://github.com/etcd-io/etcd/issues/17529
  affected: etcd 3.4.23, watches
  control: etcd 3.5.16
  # The keys begin with k, so this leaves out the deletions of issue 18089.
  classes: [skipped-event, stalled-watch]
  says: (skipped|never received) k
- name: etcd-17780
  system: etcd-18089
  source: https://github.com/etcd-io/etcd/issues/17780
  affected: etcd 3.4.23, compaction
  control: etcd 3.5.16
  classes: [backward-revision, shared-revision]
