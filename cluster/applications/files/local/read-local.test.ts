import assert from "node:assert/strict";
import { join } from "node:path";
import t, { type Test } from "tap";
import { models } from "../../../../workloads/src/models/models.ts";
import { readSystem } from "../../../systems/read-system.ts";

const known = new Map(Object.keys(models).map((name) => [name, { functions: [] }]));
const compose = `services:
  web: { build: ., depends_on: [db] }
  db: { image: postgres, depends_on: [vault] }
  vault: { image: vault }
  seed: { image: seeder, depends_on: [db] }
  mail: { image: mailpit }
`;

function read(t: Test, keys: string) {
  const system = `system: shop\njourneys: { one: [{ name: ping, http: POST /ping }] }\n${keys}`;
  const folder = t.testdir({ "system.yaml": system, "compose.yaml": compose });
  const { deployment, ...rest } = readSystem(join(folder, "system.yaml"), known, () => undefined);
  assert(deployment.kind === "local");
  return { ...rest, deployment };
}

t.test("each process gets its own port and the addresses of its callees", async (t) => {
  const {
    deployment,
    topology,
    nodeNames = [],
  } = read(
    t,
    `local: { api: "serve --port \${port}", worker: work }
entry: api
stores: { db: "[::1]:5432", my-docs: "localhost:27017" }
env:
  DB_PORT: \${ports.db}
  DOCS: mongodb://\${addresses["my-docs"]}/shop?w=1
  BARE: mongodb://\${addresses["my-docs"]}
  NAMED: mongodb://localhost:\${ports["my-docs"]}/shop
  SEVERAL: mongodb://\${addresses.db},\${addresses["my-docs"]}/shop`,
  );
  const place = { port: 1000, ports: { db: 2000, "my-docs": 3000 } };
  t.equal(deployment.processes["api"]?.script(place), "serve --port 1000");
  t.same(deployment.env(place), {
    DB_PORT: "2000",
    DOCS: "mongodb://127.0.0.1:3000/shop?w=1&directConnection=true",
    BARE: "mongodb://127.0.0.1:3000/?directConnection=true",
    NAMED: "mongodb://localhost:3000/shop?directConnection=true",
    SEVERAL: "mongodb://127.0.0.1:2000,127.0.0.1:3000/shop",
  });
  t.match(deployment, { containers: null, stores: { db: { host: "::1", port: 5432 } } });
  t.match(topology(nodeNames), { entry: ["api"], application: { unkillable: ["db", "my-docs"] } });
});

t.test("Compose starts only the stores, what they need, and what `services` names", async (t) => {
  const keys = `local: npm start\ncompose: compose.yaml\nstores: { db: 5432 }\nenv: { DB: "\${addresses.db}" }`;
  const { containers } = read(t, `${keys}\nservices: { seed: { job: true } }`).deployment;
  t.same(Object.keys(containers?.topology?.services ?? {}), ["db", "vault"]);
  t.same(
    containers?.topology?.sidecars.map(({ name }) => name),
    ["seed"],
  );
  t.equal(containers?.ofRole?.["db"]?.port, 5432);
});

t.test("the stored file has no password of a URL", async (t) => {
  const { text } = read(
    t,
    'local: x\nenv: { A: "mysql://me:Zq7-never-shown@${addresses.app}/shop" }',
  );
  t.match(text, "mysql://me:***@${addresses.app}/shop");
});

const mistakes = {
  'local: x\nstores: { db: "127.0.0.1:1" }': /does not get this address. Use \$\{addresses.db\}/,
  'local: x\nenv: { A: "${ports.bd}" }': /expected the address of a service \(app\), got "?bd/,
  "local: x\nstores: { db: 5432 }": /a port alone needs `compose`/,
  'local: x\nstores: { db: "postgres://localhost/shop" }': /expected an address such as/,
  'local: { db: x }\nstores: { db: "127.0.0.1:1" }': /another service has this name/,
  "local: x\nport: 3000": /write it in `entry`/,
  "local: x\nentry: api:3000": /expected one service of `local` \(app\)/,
  "local: { api: x }\nimage: shop": /image: does not apply/,
  "image: x\nport: 1\nstores: { db: 1 }": /stores: needs the application's command/,
};
for (const [keys, error] of Object.entries(mistakes))
  t.test(`refuses ${JSON.stringify(keys)}`, async (t) => t.throws(() => read(t, keys), error));
