import t from "tap";
import { findStatement } from "./find-statement.ts";

const folder = t.testdir({
  "posts.js": [
    "db.one('select * from posts where id = $1', id);",
    "db.one('select * from posts where id = $1 for update', id);",
    `sql\`UPDATE posts\n  SET likes = \${likes},title=\${title} WHERE id = \${id}\`;`,
    'db.run("delete from \\"likes\\" where post = ?");',
    "db.run('delete from tags where post = $1'); db.run('delete from tags where post = $1');",
  ].join("\n"),
  app: { "orders.py": '\nrun("""INSERT INTO orders (item, state) VALUES (%(item)s, \'new\');""")' },
  "users.py":
    '# select the user\nrun("select 1 from a")\nrun("select id, name from users where id = %s")',
  "old.js":
    "// run('delete from drafts where id = $1');\nrun('insert into old select * from drafts where id = $1')",
  "posts.test.js": "db.one('select * from posts where id = $1');",
  node_modules: { "orm.js": "db.one('select * from posts where id = $1');" },
});

const cases = {
  "select * from posts where id = ?": "posts.js:1",
  "select * from posts where id = ? for update": "posts.js:2",
  "UPDATE posts SET likes = ?, title=? WHERE id = ?": "posts.js:3",
  "UPDATE posts SET likes = ?, tit…": "posts.js:3",
  'delete from "likes" where post = ?': "posts.js:5",
  "INSERT INTO orders (item, state) VALUES (?)": "app/orders.py:2",
  "delete from tags where post = ?": undefined,
  "select … from users where id = ?": "users.py:3",
  "delete from drafts where id = ?": undefined,
  "select * from drafts where id = ?": undefined,
  "select * from posts": undefined,
  "COMMIT (UPDATE posts)": undefined,
};

t.test("finds the one place that has a whole statement", async (t) => {
  for (const [text, place] of Object.entries(cases))
    t.equal(findStatement(folder, { text }), place, text);
});

t.test("a long write is found by its whole statement, or else by its start", async (t) => {
  const columns = Array.from({ length: 300 }, (_, at) => `column${at} = ?`).join(", ");
  const folder = t.testdir({
    "long.js": [
      `run("update a set ${columns} where id = ?");`,
      `run("update a set ${columns} where owner = ?");`,
      `run("update b set ${columns} where " + condition);`,
    ].join("\n"),
  });
  const placeOf = (statement: string) =>
    findStatement(folder, { statement, text: `${statement.slice(0, 199)}…` });

  t.equal(placeOf(`update a set ${columns} where owner = ?`), "long.js:2");
  t.equal(placeOf(`update b set ${columns} where id = ?`), "long.js:3");
});
