// Runs in its own process, because it adds names and secrets to those that the process knows.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { models, type Op } from "porcupine-ts";
import t from "tap";
import { notedSecrets, noteSecrets } from "../interfaces/secrets/history-secrets.ts";
import { maskOp } from "../interfaces/secrets/mask-data.ts";
import { hashed, hideSecrets } from "../interfaces/secrets/secrets.ts";
import { readStarts, saveStarts } from "../run/lifecycle/saved/saved-starts.ts";
import { keepSystem, readArchivedSystem } from "./archive/archived-system.ts";
import { readSystem } from "./read-system.ts";

const known = new Map(Object.entries(models));
const apiKey = "k93a7f01c55e2";
const system = `system: library
summary: loans in front of postgres
compose: compose.yaml
entry: catalogue:80
operations: { ping: { http: GET /, readOnly: true } }
`;
const compose = (mask = (password: string) => password) => `services:
  catalogue:
    image: example/opensearch-proxy:2
    user: librarian
    env_file: mail.env
    environment:
      URL: postgres://postgres:${mask("postgres")}@postgres/postgres
      SEARCH_PASSWORD: ${mask("opensearch")}
      OWN_PASSWORD: ${mask("catalogue")}
      LOGIN_PASSWORD: ${mask("librarian")}
      ADMIN_PASSWORD: ${mask("password")}
    command: serve --password ${mask("password")} --as librarian
  postgres:
    image: postgres:16
    environment:
      - POSTGRES_USER=loan_admin
      - POSTGRES_PASSWORD=${mask("postgres")}
      - OTHER_PASSWORD=${mask("loan_admin")}
`;
const folder = t.testdir({
  "system.yaml": system,
  "compose.yaml": compose(),
  "mail.env": `MAIL_USER=${apiKey}\nMAIL_PASSWORD=${apiKey}\n`,
  run: {},
});
const read = readSystem(join(folder, "system.yaml"), known);
const run = join(folder, "run");

t.test("a stored system keeps the names that equal a password", async (t) => {
  await keepSystem(read, run);

  const stored = (name: string) => readFileSync(join(run, "system", name), "utf8");
  t.match(read.text, "in front of postgres\ncompose: compose.yaml\nentry: catalogue:80");
  t.equal(stored("system.yaml"), system);
  t.equal(
    stored("compose.yaml").replaceAll('"', ""),
    compose(() => "***"),
  );
  t.notMatch(stored("mail.env"), apiKey, "a key is no name, even as a user");
  for (const name of ["compose.yaml", "mail.env"])
    writeFileSync(join(run, "system", name), stored(name).replaceAll("***", "other"));
  t.same(readArchivedSystem(run, known).system.nodeNames, read.nodeNames);
});

t.test("such a password is masked only where it is a password", async (t) => {
  for (const masked of [
    'password authentication failed for user "postgres" at postgres:5432',
    "PGPASSWORD=*** psql -U postgres postgres://postgres:***@postgres/postgres",
    '{"user":"postgres","password":"***"} "{\\"pass\\":\\"***\\"}"',
    "ALTER USER postgres PASSWORD '***'; mysql -u postgres -p***",
    'getenv("DB_PASSWORD", "***"), env.DB_PASSWORD ?? "***", ${DB_PASSWORD:-***}',
    "POSTGRES_PASSWORD_FILE=/run/secrets/postgres TOKEN=postgres://db",
  ])
    t.equal(hideSecrets(masked.replaceAll("***", "postgres")), masked);
});

t.test("the history and the start commands keep the names too", async (t) => {
  const value = { user: "postgres", password: "postgres" };
  const note = (line: object) => {
    writeFileSync(join(run, "history.jsonl"), `{}\n${JSON.stringify(line)}\n`);
    return noteSecrets(run);
  };
  t.same([note({ node: "postgres" }), note(value), notedSecrets(run)], [false, true, []]);
  t.same(maskOp({ value } as unknown as Op).value, { ...value, password: hashed("postgres") });

  const env = { PGUSER: "postgres", PGPASSWORD: "postgres" };
  const words = ["postgres", "--password", "postgres"];
  await saveStarts(run, [{ node: "postgres", address: "10.0.0.2", words, env }]);
  const command = "export PGUSER=postgres\nexport PGPASSWORD='***'\npostgres --password ***";
  t.match(await readStarts(run), [{ command }]);
});
