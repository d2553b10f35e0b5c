import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { formatHeader, formatOp } from "porcupine-ts/internal";
import t from "tap";
import { readResult } from "../../../../reports/store/run-folder.ts";
import { sequentialHistory } from "../../../run/testing/sequential-history.ts";
import { workloads } from "../../../simulation/maelstrom/workloads.ts";
import { callCli, callCliIn } from "../../testing/call-cli.ts";

const bin = fileURLToPath(
  new URL("../../../simulation/maelstrom/testing/node.mjs", import.meta.url),
);
const folder = t.testdir();

async function storeRun(workload: string, store: string) {
  const out = `${workload}-${store}`;
  const flags = `-w ${workload} --node-count 2 --time-limit 2 --rate 20 --seed 1 --out ${out}`;
  const words = [...flags.split(" "), store, workload];
  await callCliIn(folder, "maelstrom", "test", "--bin", bin, ...words);
  const run = join(folder, out);
  return { run, result: await readResult(run) };
}

for (const workload of Object.keys(workloads)) {
  t.test(`check repeats Maelstrom's rules for ${workload}`, async (t) => {
    const hasFinalReads = ["g-set", "g-counter", "kafka"].includes(workload);
    for (const store of hasFinalReads ? ["lin-kv", "memory"] : ["lin-kv"]) {
      const { run, result } = await storeRun(workload, store);
      const [first] = result.checks;
      const { stored, ...again } = JSON.parse((await callCli("check", run, "--json")).stdout);
      t.match(again, { verdict: result.verdict, checker: first?.checker });
      t.equal(again.reason, first?.anomalies[0]?.reason ?? first?.summary);
      t.same(
        stored.notRepeated.map(({ checker }: { checker: string }) => checker),
        ["messages", "program", "stats"],
      );
    }
  });
}

t.test("check does not guess the final reads of an interrupted run", async (t) => {
  const file = join(folder, "g-set-memory", "result.json");
  const result = JSON.parse(readFileSync(file, "utf8"));
  writeFileSync(file, JSON.stringify({ ...result, interrupted: true }));
  t.match(await callCli("check", join(file, "..")), { code: 2, stdout: "cannot repeat any check" });
});

t.test("a run that never promised linearizability gets its own checks", async (t) => {
  const header = formatHeader({ whitewater: 1, run: "r", seed: 1, subject: "s", model: "set" });
  const stale = sequentialHistory([
    ["add", 1],
    ["read", null, []],
    ["read", null, [1]],
  ]);
  const history = { "history.jsonl": `${[header, ...stale.map(formatOp)].join("\n")}\n` };
  const run = (checker: string) => ({
    ...history,
    "workload.yaml": `check: [{ checker: ${checker} }]`,
    "result.json": JSON.stringify({ checks: [{ checker, verdict: "valid" }] }),
  });
  const killed = { ...history, "workload.yaml": "check: [{ checker: set }]" };
  const runs = t.testdir({ "set-full": run("set-full"), stats: run("stats"), killed });
  const check = async (name: string, ...flags: string[]) =>
    JSON.parse((await callCli("check", join(runs, name), "--json", ...flags)).stdout);

  t.match(await check("set-full"), { verdict: /^valid$/, checker: "set-full" });
  t.match(await check("stats"), { checker: "stats" });
  t.match(await check("killed"), { verdict: "unknown", reason: "cannot repeat" });
  t.match(await check("set-full", "--checker", "linearizable"), { verdict: /^invalid/ });
});
