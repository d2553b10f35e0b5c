# Clients insert comments and read all of them. A read that shows a comment must show every earlier one.
name: comments
system:
  extends: ./system.yaml
  model: set
  connection:
    setup:
      - CREATE TABLE IF NOT EXISTS ww_comments (id varchar(64), post varchar(128), PRIMARY KEY (post, id))
  operations:
    add: { sql: "INSERT INTO ww_comments VALUES (${value}, ${key})" }
    read: { sql: "SELECT id FROM ww_comments WHERE post = ${key}", value: "${rows.map((row) => row.id)}" }
keys: { count: 2, rotateAfterOps: 100 }
operations: [{ f: add }, { f: read }]
nemesis: default
check: [{ checker: linearizable, model: set }]
