import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import { parse } from "yaml";
import { writeTemplate } from "../../cli/commands/init.ts";
import { readSystem } from "../../systems/read-system.ts";
import { problemsOf } from "./application-template.ts";
import { entry as recorded } from "./recording/testing/entries.ts";

async function init(t: Test, services: string, others: object = {}, har?: string) {
  const shop = { "compose.yaml": `services:\n  ${services}`, ...others };
  const folder = join(t.testdir({ "My Shop": shop }), "My Shop");
  const file = join(folder, "test/system.yaml");
  const flags = har ? { har: join(folder, har) } : {};
  const output = (await writeTemplate("system", file, join(folder, "compose.yaml"), flags)).join(
    "\n",
  );
  const load = () => readSystem(file, new Map(Object.entries(models)));
  return { file, output, load, text: readFileSync(file, "utf8") };
}

t.test("the file loads, also with its examples, and has no password", async (t) => {
  const services = `api: { build: ., ipc: host }
  proxy: { image: traefik, ports: [80], volumes: ["/var/run/docker.sock:/var/run/docker.sock"] }
  db: { image: postgres, environment: [POSTGRES_USER=ann, POSTGRES_DB=a b, POSTGRES_PASSWORD=pw-1] }
  old: { image: mariadb, environment: [MARIADB_DATABASE=past, MARIADB_ROOT_PASSWORD_FILE=/pw] }
  docs: { image: mongo, environment: [MONGO_INITDB_ROOT_USERNAME=bo, MONGO_INITDB_ROOT_PASSWORD=pw-2] }
  jobs: { image: redis, command: --requirepass pw-3, environment: [REDIS_PASSWORD=pw-3] }
  bus: { image: rabbitmq }
  log: { image: apache/kafka }`;
  const override = { "compose.override.yaml": 'services: { api: { ports: ["81:3000"] } }' };
  const { file, text, output, load } = await init(t, services, override);

  t.has(parse(text), { compose: "../compose.yaml", entry: "api:3000", ignore: ["ipc", "proxy"] });
  t.match(output, "works without: ipc, proxy");
  t.equal(load().name, "my-shop");
  t.match(text, `PGPASSWORD="$POSTGRES_PASSWORD" psql -U ann -d 'a b'`);
  t.match(text, /\(cat "\$MARIADB_ROOT_PASSWORD_FILE"\).* -u root -D past/);
  t.notMatch(text, /pw-\d/);

  const complete = text.replace(/# (?![A-Z])/g, "");
  t.hasProps(parse(complete), ["drained", "check", "services"]);
  writeFileSync(file, complete);
  t.doesNotThrow(load);
});

t.test("the entry is the service that most likely has the API", async (t) => {
  const others = `db: { image: postgres, ports: [5432] }
  ui: { image: adminer, ports: [8080] }
  debug-api: { image: a, ports: [80], profiles: [debug] }`;
  for (const [service, entry] of [
    ['a: { image: a, ports: [9229, "127.0.0.1:1:8000/tcp"] }', "a:8000"],
    ["a: { image: a, ports: [53/udp, { target: 7, published: 8 }] }", "a:7"],
    ['a: { image: a, healthcheck: { test: "curl localhost:70/up" } }', "a:70"],
    ["a: { build: ., ports: [80] }\n  api: { image: a, expose: [90] }", "api:90"],
    ["", "ui:8080"],
    ["a: { image: a }", "a:8080 (the port is a guess)"],
  ])
    t.match((await init(t, `${others}\n  ${service}`)).output, `the entry, ${entry},`);
});

t.test(
  "the entry is in front of the other services, unless only one is named as the API",
  async (t) => {
    const service = (name: string, others = "") =>
      `${name}: { image: a, ports: [80], depends_on: [${others}] }`;
    const load = "load: { image: a, depends_on: [shop] }";
    for (const [entry, ...services] of [
      ["shop", service("pay", "bank"), service("bank"), service("shop", "pay"), load],
      ["shop", service("a-api"), service("b-api"), service("shop", "a-api, b-api")],
      ["backend", service("shop", "backend"), service("backend")],
    ])
      t.match((await init(t, services.join("\n  "))).output, `the entry, ${entry}:80,`);
  },
);

t.test("init lists what the user must supply, and refuses other files", async (t) => {
  const { output } = await init(t, "api: { image: a, env_file: gone.env }");
  t.match(output, /Fix .*compose\.yaml:2:20: env_file: cannot read gone\.env/);
  await t.rejects(init(t, "{}"), { name: "InputError", message: /has no service/ });
  await t.rejects(writeTemplate("system", undefined, "gone.yaml"), /cannot read gone\.yaml/);
});

t.test("a missing secret is listed once, without the places that use it", async (t) => {
  const folder = t.testdir({
    "compose.yaml": "services: { api: { image: a } }",
    "system.yaml": `system: app
compose: compose.yaml
entry: api:80
operations:
  add: { http: "POST /a?key=\${secret.ABSENT_KEY}", weight: 1 }
  edit: { http: "PUT /a?key=\${secret.ABSENT_KEY}", weight: 1 }
`,
  });

  const [first, ...others] = problemsOf(join(folder, "system.yaml"));

  t.match(first, /^secret\.ABSENT_KEY: the environment variable/);
  t.same(others, []);
});

t.test("the examples name exactly the services that a run does not kill", async (t) => {
  const services = `api: { image: a, ports: [80], volumes: ["files:/files"] }
  main: { image: own, healthcheck: { test: [CMD, pg_isready, -h, 127.0.0.1] } }
  db: { image: b }
  index: { image: c, volumes: ["files:/files"] }
  worker: { image: a, healthcheck: { test: pg_isready -h main } }
  migrate: { image: postgres }
volumes: { files: {} }`;
  const { text, load } = await init(t, services);

  const { services: stores, check, timeouts } = parse(text.replace(/# (?![A-Z])/g, ""));
  t.same(Object.keys(stores), ["main", "db", "index"]);
  t.same(load().topology([]).application?.unkillable, Object.keys(stores));
  t.match(check, [{ in: "main", run: /^psql/ }, { in: "db" }, { in: "index" }]);
  t.hasProps(timeouts, ["call", "drain"]);
});

t.test("the recorded host is the entry, and a missing secret is one problem", async (t) => {
  const entries = Array(3).fill(recorded("POST http://shop:81/notes", { unsetToken: "a" }));
  const services = "api: { image: a, ports: [80] }\n  shop: { image: b }";
  const { output } = await init(t, services, { har: JSON.stringify({ log: { entries } }) }, "har");
  t.match(output, "the entry, shop:81.");
  t.equal(output.match(/# Fix/g)?.length, 1);
});

t.test("like services are a cluster, unless they have a data store", async (t) => {
  const nodes = ["kv1", "kv2", "kv3"];
  const services = nodes.map((name) => `${name}: { image: kv, ports: [70] }\n  `).join("");
  const { text, load } = await init(t, `${services}setup: { image: kv }`);
  t.has(parse(text), { nodes, port: 70, model: "versioned-kv" });
  t.doesNotThrow(load);
  t.match((await init(t, `${services}db: { image: postgres }`)).text, "entry: kv1:70");
});
