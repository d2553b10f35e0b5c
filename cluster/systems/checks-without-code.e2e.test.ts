import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { readResult } from "../../reports/store/run-folder.ts";
import { callCliIn } from "../cli/testing/call-cli.ts";
import { listen } from "./testing/etag-store.ts";

type Serve = (path: string[], isOfLoad: boolean) => unknown;

const load =
  "name: test\nsystem: ./system.yaml\nduration: 1s\ncollisions: 50%\nafter: { settle: 0s }\n";
/** One second on a busy machine may have few writes. */
const stats = "{ checker: stats, okAtLeast: 5 }";
const paced = `${load}clients: 6\nrate: 200/s\nkeys: { count: 1 }\n`;

/** A store that gets `/OPERATION/KEY/...`, and responds with JSON. `run` writes a workload's run to the folder of that name. */
async function start(t: Test, serve: Serve, system: string, workloads: Record<string, string>) {
  const port = await listen(t, ({ url = "" }, response) => {
    const path = url.split("/").slice(1);
    const isLoad = !url.includes("first-");
    response.statusCode = isLoad && path.includes("misspelled") ? 400 : 200;
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify(serve(path, isLoad) ?? null));
  });
  const files = Object.entries(workloads).map(([name, text]) => [`${name}.yaml`, text]);
  const folder = t.testdir({
    "system.yaml": `system: store\nnodes: [http://127.0.0.1:${port}]\n${system}`,
    ...Object.fromEntries(files),
  });
  const cli = (...args: string[]) => callCliIn(folder, ...args);
  async function run(name: string, out = name) {
    const { stdout, stderr } = await cli("run", `${name}.yaml`, "--out", out);
    const { verdict, checks } = await readResult(join(folder, out)).catch(() => {
      throw new Error(stderr);
    });
    return { verdict, checks, printed: stdout.replace(/\s+/g, " ") };
  }
  return { folder, cli, run };
}

/** A register whose reads in the mode `stale` lag by one write, and in the mode `frozen` by all. */
function laggingStore(): Serve {
  const pasts = new Map<string, string[]>();
  return ([f, key = "", last = ""], isLoad) => {
    const past = pasts.get(key) ?? [];
    if (f === "write") return void pasts.set(key, [...past, last]);
    if (!isLoad) return past.at(-1);
    return last === "frozen" ? null : past.at(last === "stale" ? -2 : -1);
  };
}

const register = `model: register
timeouts: { recovery: 1s }
operations:
  write: { http: "POST /write/\${key}/\${value}" }
  read: { http: "GET /read/\${key}/\${mode ?? 'strong'}", value: "\${body}" }
`;

t.test("a rule is a finding only if it is false", async (t) => {
  const withRule = (rule: string, f = "read") =>
    `${paced}operations: [{ f: write }, { f: read }]\ncheck:\n  - name: mine\n    f: ${f}\n    rule: "${rule}"\n  - ${stats}\n`;
  const { folder, cli, run } = await start(t, laggingStore(), register, {
    holds: withRule("${result !== null || !earlier.some((op) => op.f === 'write')}"),
    broken: withRule("${result !== 'v3' && !earlier.some((op) => op.value === 'v3')}"),
    throws: withRule("${result === 'v3' ? false : result.a.b}"),
    unused: withRule("${false}", "write").replace("{ f: write }, ", ""),
    misspelled: withRule("${reslt}", "raed"),
    text: withRule("result > 1"),
  });

  t.match(await run("holds"), { verdict: /^valid/ });
  const broken = await run("broken");
  t.match(broken, { verdict: "invalid", printed: /rule mine is false for \d+ of \d+ responses/ });
  t.match(broken.printed, /got "v\d+" for read k0 from n1/);
  t.match(readFileSync(join(folder, "broken", "report.html"), "utf8"), "rule mine is false");
  t.match(await cli("check", "broken"), { code: 1 });
  cpSync(join(folder, "broken"), join(folder, "copy"), { recursive: true });
  t.match(await cli("check", "copy"), { code: 64, stderr: "rule: ${result !== 'v3'" });
  t.match(await run("throws"), { verdict: "unknown", printed: "cannot be evaluated" });
  t.match(await run("unused"), { verdict: "vacuous", printed: "no write succeeded" });
  const { code, stderr } = await cli("validate", "misspelled.yaml");
  t.equal(code, 64);
  t.match(stderr, /misspelled\.yaml:12:\d+: .*got "?raed/);
  t.match(stderr, /misspelled\.yaml:13:\d+: rule: unknown variable `reslt`/);
  t.match(await cli("validate", "text.yaml"), { code: 64, stderr: "text.yaml:13:" });
});

t.test("strong and stale readers share one test", async (t) => {
  const withGroups = (mode: string, strong = "strong") => `${load}keys: { count: 3 }
groups:
  - { name: strong, clients: 3, rate: 100/s, operations: [{ f: read }, { f: write }] }
  - { name: weak, rate: 100/s, mode: ${mode}, operations: [{ f: read }] }
check:
  - { checker: linearizable, model: register, groups: [${strong}] }
  - { checker: staleness, versionsMax: 0, groups: [strong] }
  - { checker: staleness, versionsMax: 1, groups: [weak] }
  - ${stats}
`;
  const { folder, cli, run } = await start(t, laggingStore(), register, {
    stale: withGroups("stale"),
    frozen: withGroups("frozen"),
    both: withGroups("stale", "strong, weak"),
    wrongMode: withGroups("misspelled"),
    typo: withGroups("stale", "strng"),
    builtIn: withGroups("stale").replace("./system.yaml", "raft-kv"),
  });

  t.match(await run("stale"), { verdict: /^valid/, printed: "staleness (weak)" });
  t.match(await cli("check", "stale"), { code: 0, stdout: "staleness (weak)" });
  t.match(await run("frozen"), {
    checks: [/^valid/, /^valid/, "invalid"].map((verdict) => ({ verdict })),
  });
  t.match(await cli("check", "frozen"), { code: 1 });
  t.match(await run("both"), { checks: [{ verdict: "invalid" }] });
  t.match(await run("wrongMode"), { verdict: "unknown", printed: "could not repeat them" });
  t.match(await cli("validate", "typo.yaml"), { code: 64, stderr: /typo\.yaml:11:.*strng/ });
  t.match(await cli("validate", "builtIn.yaml"), { stderr: /builtIn\.yaml:9:.*mode: no request/ });

  const text = readFileSync(join(folder, "stale", "history.jsonl"), "utf8");
  const lines = text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const groups = new Map(
    lines.filter(({ f }) => f === "group").map(({ value }) => [value.process, value.name]),
  );
  const last = lines.filter(({ type }) => type === "invoke").slice(-6);
  t.same(
    last.map(({ process, key }) => `${groups.get(process)} ${key}`).sort(),
    ["strong", "weak"].flatMap((name) => [0, 1, 2].map((key) => `${name} k${key}`)),
    "each group reads every key at the end",
  );
});

t.test("a counter that only adds 1", async (t) => {
  const totals = new Map<string, number>();
  let isLossy = false;
  const serve: Serve = ([f, key = ""], isOfLoad) => {
    const total = totals.get(key) ?? 0;
    if (f === "add" && !(isLossy && isOfLoad && total === 5)) totals.set(key, total + 1);
    return total;
  };
  const system = `model: counter
amount: 1
operations:
  add: { http: "POST /add/\${key}" }
  read: { http: "GET /read/\${key}", value: "\${body}" }
`;
  const counts = `${paced}operations: [{ f: add }, { f: read }]\ncheck: [{ checker: linearizable, model: counter }, ${stats}]`;
  const { run } = await start(t, serve, system, { counts });

  t.match(await run("counts"), { verdict: /^valid/ });
  isLossy = true;
  t.match(await run("counts", "lossy"), { verdict: "invalid" });
});

t.test("values that never go back", async (t) => {
  const keys = new Map<string, Record<string, number>>();
  let isLossy = false;
  const serve: Serve = ([f, key = "", name = ""], isOfLoad) => {
    const values = keys.get(key) ?? {};
    if (f === "read") return values;
    const next = (values[name] ?? 0) + 10;
    if (!(isLossy && isOfLoad && next > 50)) keys.set(key, { ...values, [name]: next });
    return next;
  };
  const system = `model: monotonic
operations:
  increment: { http: "POST /increment/\${key}/\${value}", value: "\${body}" }
  read: { http: "GET /read/\${key}", value: "\${body}" }
`;
  const rises = `${paced}model: monotonic\noperations: [{ f: increment }, { f: read }]\ncheck: [{ checker: monotonic }, ${stats}]`;
  const { run } = await start(t, serve, system, { rises });

  t.match(await run("rises"), { verdict: /^valid/ });
  isLossy = true;
  t.match(await run("rises", "lossy"), { verdict: "invalid", printed: /both returned . = 60/ });
});

t.test("a semaphore", async (t) => {
  const keys = new Map<string, Set<string>>();
  let permits = 2;
  const serve: Serve = ([f, key = "", name = ""]) => {
    const held = keys.get(key) ?? new Set();
    keys.set(key, held);
    return f === "release" ? held.delete(name) : held.size < permits && held.add(name).has(name);
  };
  const system = `model: semaphore
permits: 2
operations:
  acquire: { http: "POST /acquire/\${key}/\${value}", rejected: "\${body ? null : 'held'}" }
  release: { http: "POST /release/\${key}/\${value}", rejected: "\${body ? null : 'not-held'}" }
`;
  const holds = `${paced}model: semaphore\noperations: [{ f: acquire }]\ncheck: [{ checker: semaphore, permits: 2 }, ${stats}]`;
  const { run } = await start(t, serve, system, { holds });

  t.match(await run("holds"), { verdict: /^valid/ });
  permits = 3;
  t.match(await run("holds", "generous"), { verdict: "invalid", printed: "has only 2" });
});
