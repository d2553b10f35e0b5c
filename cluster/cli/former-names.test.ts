import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv } from "ajv";
import t from "tap";
import { parse } from "yaml";
import { load, problemsOf } from "../../workloads/src/testing/small-workload.ts";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { run } from "./library.ts";
import { callCli } from "./testing/call-cli.ts";

const folder = t.testdir();
const read = (...path: string[]): string => readFileSync(join(...path), "utf8");
const json = async (...args: string[]) => JSON.parse((await callCli(...args, "--json")).stdout);

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const former = (text: string): string =>
  text
    .replace(/^system/m, "subject")
    .replaceAll(": admin", ": order")
    .replace("kill, for", "kill, restartAfter");

const gfs = `name: names
system: gfs
model: records
operations: [{ f: append }]
check: [{ checker: records }]
`;
const faults = "[{ fault: kill, for: 100ms }, { fault: admin, order: flip-bit, for: 100ms }]";
const instance = "{ targets: [n2], detail: { order: flip-bit } }";
const workloads = [
  `nemesis: { faults: ${faults} }`,
  `phases: [{ name: one, duration: 5s, faults: ${faults} }]`,
  "nemesis: { script: [{ fault: admin, order: flip-bit }, { heal: admin }] }",
  `nemesis: { script: [{ at: 1s, action: inject, id: a, fault: admin, instance: ${instance} }] }`,
].map((schedule) => gfs + schedule);

t.test("both spellings load as the same workload, which has the stored names", async (t) => {
  for (const text of workloads) {
    const loaded = JSON.stringify(load(text));
    t.equal(JSON.stringify(load(former(text))), loaded);
    t.match(loaded, /"subject":"gfs".*"fault":"order"/);
  }
  const ownId = `${gfs}nemesis: { script: [{ fault: pause, id: admin }, { heal: admin }] }`;
  t.same(problemsOf(ownId), [], "an id is not the name of a fault");
});

t.test("the schemas for editors accept both spellings", async (t) => {
  const ajv = new Ajv({ strict: false, discriminator: true, code: { optimize: false } });
  const campaign = "name: c\nsystems: [gfs]\nworkloads: [gfs]\nseeds: [1]";
  const files = { workload: workloads, "campaigns/campaign": [campaign] };
  for (const [name, texts] of Object.entries(files)) {
    const accepts = ajv.compile(JSON.parse(read(projectRoot, `workloads/${name}.schema.json`)));
    for (const text of [...texts, ...texts.map(former)]) t.ok(accepts(parse(text)));
  }
});

t.test("both spellings give the same history and finding, and share a baseline", async (t) => {
  const workload = `name: tiny
system: kvsrv
duration: 2s
rate: 30/s
keys: { count: 1 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis: { faults: [{ fault: kill, for: 100ms, at: 1s }] }
check: [{ checker: linearizable, model: versioned-kv }]`;
  // The workload's file has the name of the system, but is no system file.
  const campaign =
    "name: c\nsystems: [kvsrv]\nworkloads: [kvsrv]\nbugs: [K1]\nseeds: [1]\nshrink: off";
  const execute = async (name: string, spell: typeof former, ...flags: string[]) => {
    write("kvsrv.yaml", spell(workload));
    const [file, out] = [write("c.yaml", spell(campaign)), join(folder, name)];
    const { findings } = await json("campaign", file, "--driver=sim", "--out", out, ...flags);
    return { findings, history: read(out, "runs/kvsrv-kvsrv-own-K1-1/history.jsonl") };
  };

  const before = await execute("before", former);
  const after = await execute("after", String, "--baseline", join(folder, "before/findings.yaml"));

  t.equal(after.history, before.history);
  t.match(after.findings, [{ finding: before.findings[0].finding, isInBaseline: true }]);
});

t.test("a file or a call with both spellings is rejected", async (t) => {
  t.same(problemsOf(`${gfs}subject: gfs`), [
    "w.yaml:6:1: subject: this is the old name of system, and both are set; remove subject",
  ]);
  t.match(problemsOf(`${gfs}nemesis: { faults: [{ fault: kill, for: 1s, restartAfter: 1s }] }`), [
    /^w.yaml:6:45: restartAfter: this is the old name of for/,
  ]);
  const twice = "name: c\nsystems: [gfs]\nsubjects: [gfs]\nworkloads: [gfs]\nseeds: [1]";
  t.match(await callCli("validate", write("twice.yaml", twice)), { stderr: /3:12: .*both list/ });
  const conflict = { code: 64, stderr: /cannot be used with/ };
  t.match(await callCli("run", "gfs", "--system=gfs", "--subject=gfs"), conflict);
  t.match(await callCli("repro", folder, "--runs=1", "--times=1"), conflict);
  await t.rejects(run("gfs", { system: "gfs", subject: "gfs" }), /both are set/);
});

t.test("both spellings of a flag take effect, and an error shows the typed one", async (t) => {
  for (const name of ["system", "subject"]) {
    const { stderr } = await callCli("run", "gfs", `--${name}`, "gfss");
    t.match(stderr, new RegExp(`--${name}: .*did you mean gfs`));
    await t.rejects(run("gfs", { [name]: "gfss" }), /did you mean gfs/);
  }
  for (const flag of ["--runs", "--times"]) {
    t.match(await callCli("repro", folder, flag, "0"), { code: 64, stderr: flag });
  }
});

t.test("list takes both names, prints the current one, and keeps its JSON", async (t) => {
  t.same(await json("list", "systems"), await json("list", "subjects"));
  t.match(await json("list", "faults", "admin"), { name: "order", currentName: "admin" });
  t.match(await callCli("list", "faults", "order"), { stdout: /^admin: / });
});
