import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { declaredTraits } from "../../../reports/nodes/declared-traits.ts";
import { campaignSchema } from "../../../workloads/src/reader/campaign-schema.ts";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { nemesisSchema } from "../../../workloads/src/reader/nemesis-schema.ts";
import { workloadSchema } from "../../../workloads/src/reader/workload-schema.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { systemSchema } from "../../systems/schema/system-schema.ts";
import { describeFault } from "./describe-fault.ts";
import { keyRows } from "./key-rows.ts";
import { generatePages } from "./pages.ts";
import { reportedTraits } from "./reported-traits.ts";

const registries = await loadRegistries();

t.test("the reference pages are current (if not, run npm run schemas)", async (t) => {
  for (const [page, text] of await generatePages()) {
    t.equal(readFileSync(join(projectRoot, page), "utf8"), text, page);
  }
});

t.test("reports have the current traits of each fault (if not, run npm run schemas)", async (t) => {
  t.strictSame(declaredTraits, reportedTraits());
});

t.test("every key of every file has a description", async (t) => {
  const schemas = [
    workloadSchema(registries),
    nemesisSchema(registries),
    campaignSchema(registries),
    systemSchema(registries.models.keys()),
  ];
  const faults = await Promise.all([...registries.faults.keys()].map(describeFault));
  const rows = [...schemas.flatMap(keyRows), ...faults.flatMap(({ parameters }) => parameters)];

  t.same(
    rows.filter(({ description }) => !/^\S.*\.$/.test(description)),
    [],
  );
  t.match(
    rows.find(({ name }) => name === "keys.count"),
    { type: "integer (1 to 100000)", default: "`6`" },
  );
  t.match(
    rows.find(({ name }) => name === "operations.NAME.ok"),
    { type: "string" },
  );
  t.same(
    rows.filter(({ type }) => type !== "any" && /\bany\b/.test(type)),
    [],
    "`any` is never one type among others",
  );
});

t.test("every fault has an example, and every example is valid", async (t) => {
  for (const { name, examples = [] } of registries.faults.values()) {
    const text = `
name: example
system: ${name === "crash" ? "two-phase-commit" : "raft-kv"}
operations: [{ f: ${name === "crash" ? "txn" : "read"} }]
model: ${name === "crash" ? "list-append" : "append-list"}
check: [{ checker: stats }]
nemesis:
  faults:${examples.map((example) => `\n    - ${example}`).join("")}`;
    const { nemesis } = loadWorkload({ file: "example.yaml", text, registries });

    t.same([...new Set(nemesis.faults.map(({ fault }) => fault))], [name]);
  }
});

t.test("driver support depends on the driver and on the system", async (t) => {
  const support = async (name: string) => Object.values((await describeFault(name)).drivers);

  const simulated = "except `stall`, `flush-errors`, `truncate`, `delete`, `rollback`";
  const real = "except `lost-writes`, `misdirected-writes`";
  t.same(await support("disk"), [simulated, "no", real, "no", real, "no", "no"]);
  t.same(await support("power-loss"), ["yes", "no", "yes", "no", "yes", "no", "no"]);
  t.same(await support("slow-links"), ["yes", "no", "yes", "no", "yes", "yes", "no"]);
  t.same(await support("clock"), ["yes", "yes", "yes", "no", "yes", "yes", "no"]);
  t.same(await support("admin"), [
    "`gfs`",
    "`gfs`",
    "`gfs`",
    "no",
    "with `admin`",
    "with `admin`",
    "with `commands`",
  ]);
});
