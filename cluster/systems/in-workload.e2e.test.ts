import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { readResult } from "../../reports/store/run-folder.ts";
import { readCampaign } from "../cli/read-campaign.ts";
import { callCliIn } from "../cli/testing/call-cli.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { readSystem } from "./read-system.ts";
import { etagOperations, listen } from "./testing/etag-store.ts";

const registries = await loadRegistries();

/** Its operation and its isolation level suit no other model. */
const system = (nodes: string): string => `system: store
${nodes}
model: list-append
consistency: serializable
operations: { txn: { http: POST /txn } }
`;
const inDocker = system("image: store\nport: 80");

const counter = `name: visits
system:
  extends: ./system.yaml
  model: counter
  operations:
    add: { http: "POST /\${key}", body: "\${value}" }
    read: { http: "GET /\${key}", value: "\${body}" }
clients: 2
rate: 200/s
duration: 1s
keys: { count: 1 }
operations: [{ f: add }, { f: read }]
after: { settle: 0s }
check: [{ checker: counter }]
`;

t.test("a workload replaces the model, and a mistake is reported at its line", async (t) => {
  const wrong = counter.replace("${body}", "${bdy}");
  const folder = t.testdir({
    "system.yaml": inDocker,
    "visits.yaml": counter,
    "wrong.yaml": wrong,
  });

  const read = readSystem(join(folder, "visits.yaml"), registries.models);
  t.match(read, { name: "store-visits", models: ["counter"], deployment: { kind: "containers" } });
  t.same(read.checkOptions, {});
  const { code, stderr } = await callCliIn(folder, "validate", "wrong.yaml");
  t.equal(code, 64);
  t.match(stderr, /wrong\.yaml:7:\d+: .*unknown variable `bdy`/);
});

t.test("a campaign runs several models of one system, each with its written load", async (t) => {
  const versions = `name: versions
system:
  extends: ./system.yaml
  model: versioned-kv
  ${etagOperations.replaceAll("\n", "\n  ")}
operations: [{ f: get }, { f: put }]
check: [{ checker: linearizable, model: versioned-kv }]`;
  const files = { "system.yaml": inDocker, "visits.yaml": counter, "versions.yaml": versions };
  const text = "{ name: night, workloads: [visits, versions], seeds: { count: 1 } }";
  const named = { file: join(t.testdir(files), "night.yaml"), text };

  const { campaign } = await readCampaign(named, registries, {});

  t.same(
    campaign.runs.map(({ name, workload }) => [name, workload.subject, workload.operations[0]?.f]),
    [
      ["visits", "store-visits", "add"],
      ["versions", "store-versions", "get"],
    ],
  );
});

t.test("a stored run keeps the model after the files change", async (t) => {
  const totals = new Map<string | undefined, number>();
  let adds = 0;
  // It loses an increment now and then, but none during the preflight check.
  const port = await listen(t, ({ method, url }, response, body) => {
    const total = totals.get(url) ?? 0;
    if (method === "POST" && (!/k\d+$/.test(url ?? "") || ++adds % 10 > 0))
      totals.set(url, total + Number(body));
    response.end(String(total));
  });
  const own = system(`nodes: [http://127.0.0.1:${port}]`);
  const folder = t.testdir({ "system.yaml": own, "visits.yaml": counter });
  const cli = (...args: string[]) => callCliIn(folder, ...args);

  t.match(await cli("try", "visits.yaml"), { code: 0 });
  t.match(await cli("run", "visits.yaml", "--out", "first"), { code: 1 });
  writeFileSync(join(folder, "visits.yaml"), "");
  t.match(await cli("run", "first", "--out", "second"), { code: 1 });

  t.match(await readResult(join(folder, "second")), { subject: "store-visits" });
  t.match(readFileSync(join(folder, "second", "system.yaml"), "utf8"), "model: counter");
});
