# MySQL at its default isolation level.
#
# Expected verdict: `invalid`. A transaction reads from a snapshot, but writes to the latest version of a row:
# https://jepsen.io/analyses/mysql-8.0.34
extends: ./system.yaml
summary: MySQL with repeatable read
operations: { txn: { transaction: repeatable-read } }
consistency: repeatable-read
