import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Op } from "porcupine-ts";
import t from "tap";
import { type CustomCheck, customCheckOf } from "../../../workloads/src/custom-check.ts";
import { formatWorkload } from "../../../workloads/src/reader/convert-workload.ts";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { isTrustedRun } from "../../systems/archive/trusted-runs.ts";
import { runId } from "../planning/run-id.ts";
import { keepChecks, trustChecks } from "./keep-checks.ts";
import { readResult } from "./read-result.ts";
import { runCustomCheckNow } from "./run-blocking.ts";
import { loadCustomCode, runCustomCheck } from "./run-custom-checks.ts";

const folder = t.testdir({ lib: { "limit.mjs": "export const limit = 1;" }, tests: {} });
process.env["XDG_STATE_HOME"] = join(folder, "state");
// The test runner's loaders would slow down every child.
process.env["NODE_OPTIONS"] = "";
const registries = await loadRegistries();

const ops: Op[] = (
  [
    { process: 0, type: "invoke", f: "take", key: "k", value: 1 },
    { process: "nemesis", type: "info", f: "kill" },
    { process: 0, type: "ok", f: "take", key: "k", value: 7, node: "n2" },
    { process: 1, type: "invoke", f: "take", key: "k" },
    { process: 1, type: "fail", f: "take", key: "k", error: "busy" },
    { process: 2, type: "invoke", f: "take", key: "k" },
  ] as const
).map((op, index) => ({ ...op, index, time: 10 * index }));

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const checkOf = (checker: string, options = {}) =>
  customCheckOf({ checker, options }) as CustomCheck;

t.test("a checker gets operations, lines and options, and may print", async (t) => {
  const file = write(
    "sees.mjs",
    `import { defineChecker } from "whitewater";
     setInterval(() => {}, 1000);
     export default defineChecker(async ({ operations, lines, options }) => {
       console.log(JSON.stringify([operations, lines.length, options]));
       return { verdict: "invalid", reason: "Too\\nmany.", operations: [4, operations[0], 2] };
     });`,
  );
  const result = runCustomCheckNow(checkOf(file, { options: { limit: 3 } }), ops);
  t.has(result, { checker: "sees.mjs", verdict: "invalid", summary: "Too many" });
  t.same(result.anomalies, [
    { kind: "custom", key: "k", operation: 3, related: [0], reason: "Too many" },
  ]);
  const common = { f: "take", key: "k" };
  t.same(JSON.parse(String(result.stats?.["output"])), [
    [
      {
        ...common,
        index: 0,
        process: 0,
        type: "ok",
        input: 1,
        output: 7,
        node: "n2",
        start: 0,
        end: 20,
      },
      { ...common, index: 3, process: 1, type: "fail", error: "busy", start: 30, end: 40 },
      { ...common, index: 5, process: 2, type: "info", start: 50, end: null },
    ],
    6,
    { limit: 3 },
  ]);
});

t.test("a model sees its own rejections, and must not change a state", async (t) => {
  const run = (name: string, step: string) => {
    const text = `import { defineModel } from "porcupine-ts";
      export default defineModel({ rejections: ["busy"], init: () => ({ taken: [] }),\nstep: ${step} });`;
    return runCustomCheck(checkOf("linearizable", { model: write(name, text) }), ops);
  };
  const [strict, mutating, returnsFalse, readsType] = await Promise.all([
    run(
      "strict.mjs",
      `(s, { error, outcome }) => (outcome + error === "refusedbusy" ? undefined : s)`,
    ),
    run("mutating.mjs", "(s, { process }) => (s.taken.push(process), s)"),
    run("false.mjs", "() => false"),
    run("type.mjs", `(s, { type }) => (type === "ok" ? undefined : s)`),
  ]);
  t.has(strict, { verdict: "invalid", anomalies: [{ kind: "custom", operation: 3 }] });
  t.match(mutating, {
    verdict: "unknown",
    summary: /not extensible \(at mutating.mjs:3\). Return a new/,
  });
  t.match(returnsFalse, { verdict: "unknown", summary: /`step` returned false/ });
  t.match(readsType, { verdict: "unknown", summary: /use `outcome`/ });
});

t.test("an error in a promise that a checker did not await is not lost", async (t) => {
  const text = `export default () => ([1].forEach(async () => { throw new Error("late"); }), { verdict: "valid" });`;
  t.match(await runCustomCheck(checkOf(write("late.mjs", text)), ops), {
    verdict: "unknown",
    summary: /late/,
  });
});

t.test("a program that fails is unknown, and one that saw no success is vacuous", async (t) => {
  const run = (program: string, lines = ops, timeoutMs = 600_000) =>
    runCustomCheck(checkOf("program", { program, cwd: folder, timeoutMs }), lines);
  write("valid.json", '{"verdict":"valid"}');
  t.has(await run("cat valid.json"), { verdict: "valid", checker: "cat valid.json" });
  t.has(await run("cat valid.json", ops.slice(3)), { verdict: "vacuous" });
  t.has(await run("false", []), { verdict: "vacuous" });
  for (const [program, summary, timeoutMs] of [
    ["sh -c 'cat valid.json; echo broken >&2; exit 3'", /code 3. Its last output: broken$/],
    ["echo $HOME | cat", /one JSON object on standard output, got "\$HOME \| cat"$/],
    ["no-such-program", /no-such-program: not found/],
    ["node --max-old-space-size=8 -e 'for (let a = []; ; ) a = [a]'", /it ran out of memory. Keep/],
    ["sh -c 'kill -9 $$'", /SIGKILL, possibly because it ran out of memory/],
    ["yes", /printed more than 64 MB/],
    ["sleep 1000", /timed out after 0.01 s/, 10],
  ] as const) {
    t.match(await run(program, ops, timeoutMs), { verdict: "unknown", summary }, program);
  }
  // The child would keep standard output open.
  t.has(await run("sh -c 'sleep 1000 & cat valid.json'"), { verdict: "valid" });
});

t.test("a malformed result is rejected", async (t) => {
  const invalid = { verdict: "invalid", reason: "no" };
  for (const [value, message] of [
    [undefined, /verdict is one of .*, got nothing/],
    [{ verdict: true }, /got \{"verdict":true\}/],
    [{ verdict: "invalid" }, /a sentence as reason/],
    [{ ...invalid, operations: 3 }, /a list as operations/],
    [{ ...invalid, operations: [1] }, /index of a client's line in operations, got 1/],
    [{ ...invalid, operations: [{ index: 99 }] }, /got 99/],
  ] as const) {
    t.throws(() => readResult(value, ops), message);
  }
});

t.test("a module that cannot be loaded is bad input, with its line", async (t) => {
  const model = write("syntax.mjs", "\nconst = 1;");
  await t.rejects(loadCustomCode([{ check: [{ checker: "linearizable", options: { model } }] }]), {
    name: "InputError",
    message: /cannot load the model .*SyntaxError.*\(at syntax.mjs:2\)/,
  });
});

const load = (file: string, text: string) =>
  loadWorkload({ file: join(folder, file), text, registries });
const workloadWith = (...checks: string[]): string =>
  `name: w\nsystem: kvsrv\nmodel: mutex\noperations: [{ f: acquire }]\ncheck:\n${checks.map((one) => `  - { ${one} }\n`).join("")}`;

t.test("mistakes in custom checks are reported with line and column", async (t) => {
  for (const [check, message] of [
    ["checker: ./none.mjs", /6:16: checker: cannot find the file .*none.mjs/],
    ["checker: linearizable, model: none.mjs", /6:37: model: cannot find the file/],
    ["program: python3 none.py", /6:16: program: cannot find the file .*none.py/],
    ["program: cat, cwd: none", /6:26: cwd: expected an existing folder/],
    ["checker: ./valid.json", /6:16: .*for other languages, use `program`/],
    ["checker: ./sees.mjs, limit: 3", /6:28: unknown key limit: expected one of checker, options/],
    ["program: cat, timeout: 0s", /6:30: timeout: expected more than 0s/],
    ["checker: linearizable, model: mutex, timeout: 1s", /6:44: timeout: only a custom/],
  ] as const) {
    t.throws(() => load("w.yaml", workloadWith(check)), message, check);
  }
});

t.test("a run keeps its checks, and trusts them until they change", async (t) => {
  write("tests/a.mjs", 'import { limit } from "../lib/limit.mjs";');
  write("tests/my b.py", "");
  write("tests/.env", "PASSWORD=secret");
  const text = workloadWith(
    "checker: ./a.mjs, options: { a: 1 }, timeout: 5s",
    'program: python3 "my b.py" .env',
  );
  const workload = load("tests/w.yaml", text);
  const runDir = join(folder, "run");
  mkdirSync(runDir);
  const stored = formatWorkload(await keepChecks(workload, runDir), registries);
  write("run/workload.yaml", stored);
  t.same(load("run/workload.yaml", stored).check, [
    {
      checker: join(runDir, "checks/tests/a.mjs"),
      options: { options: { a: 1 }, timeoutMs: 5000 },
    },
    {
      checker: "program",
      options: { program: 'python3 "my b.py" .env', cwd: join(runDir, "checks/tests") },
    },
  ]);
  t.same(readdirSync(join(runDir, "checks/tests")).sort(), ["a.mjs", "my b.py"], "no secrets");
  const idOf = (one: Workload) => runId("sim", { workload: one, bug: null, seed: 1 });
  t.equal(idOf(load("run/workload.yaml", stored)), idOf(workload), "the id ignores folders");
  t.equal(await isTrustedRun(runDir), false);
  await trustChecks(workload, runDir);
  for (const [name, from] of [
    ["run/checks/lib/limit.mjs", "1"],
    ["run/workload.yaml", "python3"],
  ] as const) {
    t.equal(await isTrustedRun(runDir), true);
    const before = readFileSync(join(folder, name), "utf8");
    write(name, before.replace(from, "2"));
    t.equal(await isTrustedRun(runDir), false, name);
    write(name, before);
  }
});

t.test("a stored check that lacks a file says how to include it", async (t) => {
  write(
    "lib/reads.mjs",
    'new URL("./data.txt", import.meta.url); URL("./token.txt"); import("./by-key.json")',
  );
  write("lib/by-key.json", "{}");
  write("lib/token.txt", "");
  write("lib/data.txt", "");
  await keepChecks(load("lib/w.yaml", workloadWith("checker: ./reads.mjs")), join(folder, "kept"));
  write("kept/result.json", "{}");
  const copies = join(folder, "kept/checks");
  t.same(readdirSync(copies).sort(), ["by-key.json", "data.txt", "reads.mjs"]);

  const run = (cwd: string) => runCustomCheck(checkOf("program", { program: "cat no", cwd }), ops);
  t.match((await run(copies)).summary, `copy it to its place in ${copies}. To include it`);
  t.notMatch((await run(folder)).summary, "To include it");
});
