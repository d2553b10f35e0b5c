# Transfers move money between accounts, and every read of all accounts must show the same total.
name: bank
system:
  extends: ./system.yaml
  model: bank
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_bank (k varchar(128), name varchar(8), v int, PRIMARY KEY (k, name))
  operations:
    read:
      sql: SELECT name, v FROM ww_bank WHERE k = ${key}
      value: &balances ${Object.fromEntries(rows.map((row) => [row.name, row.v]))}
    transfer:
      transaction: serializable
      requests:
        - { name: old, sql: "SELECT name, v FROM ww_bank WHERE k = ${key}", value: *balances }
        - { if: "${!(value.from in old)}", sql: "INSERT INTO ww_bank VALUES (${key}, ${value.from}, 0)" }
        - { if: "${!(value.to in old)}", sql: "INSERT INTO ww_bank VALUES (${key}, ${value.to}, 0)" }
        - sql: UPDATE ww_bank SET v = ${(old[value.from] ?? 0) - value.amount} WHERE k = ${key} AND name = ${value.from}
        - sql: UPDATE ww_bank SET v = ${(old[value.to] ?? 0) + value.amount} WHERE k = ${key} AND name = ${value.to}
keys: { count: 2 }
operations: [{ f: transfer, weight: 2 }, { f: read }]
nemesis: default
check: [{ checker: bank, total: 0 }]
