import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { hideSecrets } from "../interfaces/secrets/secrets.ts";
import { assignments } from "../run/planning/repeat-command.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { environmentOfRun, keepSystem, readArchivedSystem } from "./archive/archived-system.ts";
import { readSystem } from "./read-system.ts";
import { environmentOf } from "./used-environment.ts";

const hash = "0123456789abcdef0123456789abcdef01234567";
/** Each variable's value, and what a command may show of it. */
const cases: Record<string, [value: string, shown: string | null]> = {
  BUG: ["cache", "cache"],
  AUTH_MODE: ["oidc", "oidc"],
  CACHE_KEY_COUNT: ["4000", "4000"],
  FLAGS: [`-Dname='a b' "$HOME"`, `-Dname='a b' "$HOME"`],
  APP_IMAGE: [`store:1@sha256:${hash}`, `store:1@sha256:${hash}`],
  PLAIN_URL: ["http://db:80/shop?pool=4", "http://db:80/shop?pool=4"],
  DB_URL: ["postgres://me:L/E@AK@db/shop", "postgres://***@db/shop"],
  GIT_URL: ["https://LEAK@git/a", "https://***@git/a"],
  ODD_URL: ["db://me:LEAK@db/$(exit)`exit`}'\"!", "db://***@db/$(exit)`exit`}'\"!"],
  DSN: ["me:LEAK@tcp(db)/shop", "***@tcp(db)/shop"],
  BLOB_URL: ["https://blobs/a?v=2&sig=LEAK", "https://blobs/a?v=2&sig=***"],
  HOOK_URL: ["https://chat/hooks/LEAK4567890123456789012", "https://chat/hooks/***"],
  BILLING: ["live_LEAK567890123456789", null],
  STAGING_URL: ["https://chat/hooks/LEAK4567890123456789012", "https://chat/hooks/***"],
  HEROKU_API: ["0b1c2d3e-4f50-6172-8394-a5b6c7d8e9f0", null],
  DB_PASS_PROD: ["LEAK", null],
  API_KEY_LIVE: ["LEAK", null],
  SIGNING_KEYS: ["LEAK", null],
  DB_PASS: ["123", null],
  BANNER: ["two\nlines", null],
  APIKEY: ["LEAK", null],
  SECRET_FOR_DB: ["LEAK", null],
  ADMIN: ["LEAK1", null],
  CACHE: ["LEAK2", null],
  LOGIN: ["LEAK3", null],
};

t.test("a command shows every variable but no secret, and passes each on unchanged", async (t) => {
  for (const [name, [value]] of Object.entries(cases)) process.env[name] = value;
  const folder = t.testdir({
    "system.yaml": `{ system: store, compose: compose.yaml, nodes: [db], port: 80, model: kv,
  operations: { get: { http: GET / }, put: { http: PUT / } } }`,
    "compose.yaml": `services:
  db:
    image: store
    command: [store, --requirepass, "\${CACHE}", "db://me:\${LOGIN:-x}@db"]
    environment:
      - ROOT_PASSWORD=\${ADMIN}
${Object.keys(cases)
  .map((name) => `      - ${name}`)
  .join("\n")}`,
  });

  const { models } = await loadRegistries();
  const system = readSystem(join(folder, "system.yaml"), models);
  const used = environmentOf(system);

  for (const [name, [, shown]] of Object.entries(cases)) t.equal(used[name], shown, name);
  const command = `${assignments(used)}env`;
  t.notMatch(command, "LEAK");
  const withheld = Object.entries(cases).filter(([, [value, shown]]) => value !== shown);
  const exported = Object.fromEntries(withheld.map(([name, [value]]) => [name, value]));
  for (const shell of ["sh", "bash"]) {
    const run = (env: object) =>
      spawnSync(shell, ["-c", command], { env: { PATH: process.env["PATH"], ...env } });
    const printed = `\n${run(exported).stdout}`;
    for (const [name, [value]] of Object.entries(cases))
      t.ok(printed.includes(`\n${name}=${value}\n`), name);
    t.match(
      String(run({ ...exported, DB_URL: undefined }).stderr),
      "DB_URL: export it as in the run: postgres://***@db/shop",
    );
  }

  await keepSystem(system, join(folder, "run"));
  delete process.env["BUG"];
  const copy = readArchivedSystem(join(folder, "run"), models).system;
  await keepSystem(copy, join(folder, "repeat"));
  t.equal(environmentOfRun(join(folder, "repeat"))["BUG"], "cache", "a repeat remembers it");
});

t.test("the password of a URL in a variable is a secret of the run", async (t) => {
  const urls = {
    URL_A: "http://bob:urlPassw0rd77@hooks/x",
    URL_B: "amqp://bob:p%40ss-w0rd-88@queue",
    URL_C: "db://bob:raw/and@w0rd-99@db/shop",
    URL_D: "postgres://postgres:postgres@postgres/shop",
    URL_E: "http://people:8080/users/@somebody",
  };
  Object.assign(process.env, urls);
  const folder = t.testdir({
    "system.yaml": `{ system: store, compose: compose.yaml, nodes: [db], port: 80, model: kv,
  operations: { get: { http: GET / }, put: { http: PUT / } } }`,
    "compose.yaml": `services: { db: { image: store, environment: [${Object.keys(urls)}] } }`,
  });

  const { models } = await loadRegistries();
  await keepSystem(readSystem(join(folder, "system.yaml"), models), join(folder, "run"));

  t.same(
    Object.values(urls).map((url) => hideSecrets(url)),
    [
      ...["http://bob:***@hooks/x", "amqp://bob:***@queue", "db://bob:***@db/shop"],
      ...["postgres://postgres:***@postgres/shop", urls.URL_E],
    ],
  );
  t.equal(hideSecrets("denied: urlPassw0rd77, p@ss-w0rd-88"), "denied: ***, ***");
  const stored = readFileSync(join(folder, "run/system.json"), "utf8");
  t.notMatch(stored, "w0rd");
  t.match(JSON.parse(stored).variables, { URL_A: null, URL_E: urls.URL_E });
});
