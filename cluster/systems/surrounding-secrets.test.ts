// Runs in its own process, because it adds secrets to those that the process knows.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { models, type Op } from "porcupine-ts";
import t from "tap";
import { TrialValues } from "../applications/explore/trials/trial-values.ts";
import { noteSecrets } from "../interfaces/secrets/history-secrets.ts";
import { maskOp, maskResult, maskText } from "../interfaces/secrets/mask-data.ts";
import { learnVariable } from "../interfaces/secrets/secret-variables.ts";
import { addSecret, hashed } from "../interfaces/secrets/secrets.ts";
import { keepSystem } from "./archive/archived-system.ts";
import { boundedLog } from "./clients/bounded-log.ts";
import { readSystem } from "./read-system.ts";

const secret = (number: number) => `LEAK${number}aaaaBBBBcccc01`;

t.test("no secret of the shell or of the project's files reaches a run's folder", async (t) => {
  Object.assign(process.env, {
    REPORTS_URL: `postgres://app:${secret(1)}@db/reports`,
    STRIPE_SECRET_KEY: secret(2),
    LICENSE: secret(3),
  });
  const folder = t.testdir({
    ".git": {},
    ".env": `MAIL_PASSWORD=${secret(4)}`,
    run: {},
    app: {
      api: { ".env.local": `export SENTRY=${secret(5)}\nREGION=eu-west-1` },
      "db.env": `DATABASE_URL=postgres://app:${secret(6)}@db/shop`,
      "app.ini": `password = ${secret(7)}\n`,
      "compose.yaml": `services:
  api:
    image: api
    env_file: db.env
    environment: { L: "\${LICENSE}" }
    volumes: ["./app.ini:/app.ini:ro"]`,
      "system.yaml": `system: shop\ncompose: compose.yaml\nentry: api:80\noperations: { buy: { http: POST /, args: { ref: unique } } }`,
    },
  });
  const run = join(folder, "run");
  await keepSystem(
    readSystem(join(folder, "app/system.yaml"), new Map(Object.entries(models))),
    run,
  );
  const printed = [1, 2, 3, 4, 5, 6, 7].map(secret).join(" ");
  boundedLog(join(run, "suite.log"))(`${printed} eu-west-1 {"token":"${secret(8)}"}`);

  const files = readdirSync(run, { recursive: true }).map((name) => join(run, String(name)));
  for (const file of files.filter((one) => statSync(one).isFile()))
    t.notMatch(readFileSync(file, "utf8"), "LEAK", file);
  t.match(readFileSync(join(run, "suite.log"), "utf8"), "eu-west-1");
  t.equal(maskText(`GET /${secret(2).slice(0, 6)}…`), "GET /***");
});

t.test("a short form in a variable's name counts only as a whole word", async (t) => {
  const names = ["GH_PAT", "PAT", "PAT_GITHUB", "VPN_PSK", "DB_CREDS", "API_TOK"];
  for (const [at, name] of [...names, "MY_PATH", "KEY_PATTERN", "COMPAT"].entries()) {
    const value = `Shell${at}w4Er6tYx`;
    learnVariable(name, value);
    t.equal(maskText(value), names.includes(name) ? "***" : value, name);
  }
});

t.test("a secret never names a field of a trial, and a user's id is the user's", async (t) => {
  const values = new TrialValues();
  const ids = ["bdpBaBlWgx", "Zc7WfnLJVZ", "2mqH5w8H2o"];
  ids.forEach(addSecret);
  const bodyOf = (id: string) => ({ id, ACL: { [id]: true } });
  const listed = (key: string) => ({ id: key, ACL: { "*": [{ key, value: true }] } });

  for (const [trial, uid] of ids.entries()) {
    values.addUser(`user${trial}xabcdef`, { trial, name: "user" }, { uid });
    t.same(values.reduce(bodyOf(uid), trial), listed("(the uid of user)"));
    t.same(values.reduce(bodyOf(uid), 9), listed(hashed(uid)));
  }
});

t.test("masking leaves a mask as it is", async (t) => {
  const op = { f: "read", value: { token: secret(20), url: `db://me:${secret(21)}@db` } };
  const once = maskOp(op as unknown as Op);

  t.notMatch(JSON.stringify(once), "LEAK");
  t.same(maskOp(once), once);
  t.same(maskResult(once.value), once.value);
});

t.test("masked fields of a trial differ exactly if their values do", async (t) => {
  const values = new TrialValues();
  const [first, same, other] = ["a", "a", "b"].map((end) =>
    JSON.stringify(values.reduce({ shareToken: `LEAK-${end}` }, 1)),
  );

  t.notMatch(first, "LEAK");
  t.equal(first, same);
  t.not(first, other);
});

t.test("a masked history keeps equal values equal, however many tokens it has", async (t) => {
  const tokens = Array.from({ length: 1500 }, (_, at) => secret(100 + at));
  const logins = tokens.map((token) => ({ f: "login", custom: "write", value: { token } }));
  const poll = { f: "poll", value: [{ progress: true, token: "8265f1a09c3b" }] };
  const lines = [{}, poll, ...logins].map((line) => `${JSON.stringify(line)}\n`);
  t.ok(noteSecrets(t.testdir({ "history.jsonl": lines.join("") })));

  for (const token of [tokens[0], tokens.at(-1)]) {
    const masked = maskOp({ f: "use", value: token } as Op).value;
    t.notMatch(masked, "LEAK");
    t.same(maskOp({ f: "login", value: { token } } as Op).value, { token: masked });
  }
  t.same(maskOp(poll as unknown as Op).value, poll.value);
});

t.test("ordinary values and the syntax of files stay as they are", async (t) => {
  Object.assign(process.env, { TOKEN_TTL: "3600", PASSWORD: "postgres", CSRF: "Disabled" });
  const query = "mutation($password: String!, $token: ID!) { logIn }";
  const required = "${SHOP_PASSWORD:?set it first}";
  const folder = t.testdir({
    run: {},
    ".env": "DB_NAME=shop2024testdb\nAPP_ENV=production2024\nSHOP_PASSWORD=abc",
    "compose.yaml": `services: { api: { image: api, environment: { L: "${required}" } } }`,
    "system.yaml": `system: shop
compose: compose.yaml
entry: api:80
operations:
  buy:
    http: POST /
    args: { reset_token: unique }
    body: { query: "${query}" }
    value: "\${[{ token: body.session }]}"`,
  });
  const [run, file] = [join(folder, "run"), join(folder, "system.yaml")];
  await keepSystem(readSystem(file, new Map(Object.entries(models))), run);

  for (const text of ["3600 postgres Disabled", "shop2024testdb production2024", query, required])
    t.equal(maskText(text), text);
  t.equal(readFileSync(join(run, "system/system.yaml"), "utf8"), readFileSync(file, "utf8"));
});
