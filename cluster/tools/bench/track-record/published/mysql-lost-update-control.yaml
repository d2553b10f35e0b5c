extends: ./mysql-lost-update.yaml
summary: MySQL with serializable transactions
operations: { txn: { transaction: serializable } }
consistency: serializable
