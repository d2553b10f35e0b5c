import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { withSystem } from "../../run/prepare/with-system.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { writeTemplate } from "../commands/init.ts";
import { catalogNames, catalogText } from "./catalog.ts";

const registries = await loadRegistries();

/** Its model, its guarantees and its client program suit none of the workloads. */
const system = (more: string): string => `system: store
image: store
model: queue
order: any
operations: [enqueue, dequeue]
client: python3 client.py
${more}`;

t.test("each workload has at most 25 lines", async (t) => {
  t.equal(catalogNames.length, 15);
  t.same(
    catalogNames.filter((name) => catalogText(name).trimEnd().split("\n").length > 25),
    [],
  );
});

for (const [store, keys, request] of [
  ["MySQL", "port: 3306\nconnection: { protocol: mysql }", "sql:"],
  ["Redis", "port: 6379", "redis:"],
] as const) {
  t.test(`init writes each workload for ${store}, with the default faults`, async (t) => {
    const folder = t.testdir({ "system.yaml": system(keys), "client.py": "" });
    for (const name of catalogNames) {
      const file = join(folder, `${name}.yaml`);
      await writeTemplate("workload", file, name);
      const text = readFileSync(file, "utf8");
      const workload = loadWorkload({ ...withSystem({ file, text }, registries), file });

      t.same(new Set(text.match(/\b(sql|redis):/g)), new Set([request]), name);
      t.match(workload, { name, subject: `store-${name}`, nemesis: { sequential: true } }, name);
    }
  });
}

t.test("init says what the system file lacks", async (t) => {
  const folder = t.testdir({ none: {}, http: { "system.yaml": system("port: 80") } });
  const linesIn = async (inside: string) =>
    (await writeTemplate("workload", join(folder, inside, "bank.yaml"), "bank")).join("\n");

  t.match(await linesIn("none"), /init system .* --from postgres/);
  t.match(await linesIn("http"), "Add `connection: { protocol: postgres }`");
  await t.rejects(
    writeTemplate("workload", join(folder, "w.yaml"), "bnak"),
    /\(append, bank, .* got bnak/,
  );
});
