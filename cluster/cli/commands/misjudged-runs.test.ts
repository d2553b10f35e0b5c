// Kinds of workloads and programs that are easy to misread, or to call valid without evidence.
import { fileURLToPath } from "node:url";
import t, { type Test } from "tap";
import { callCliIn } from "../testing/call-cli.ts";

const workload = `name: short
system: raft-kv
nodes: 3
duration: 3s
rate: 30/s
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
check: [{ checker: linearizable, model: versioned-kv }]
`;

/** Simulates a workload, and returns the codes of the required claims that it left untested. */
async function gapsOf(t: Test, text: string) {
  const words = "run w.yaml --driver sim --seed 1 --json".split(" ");
  const { stdout } = await callCliIn(t.testdir({ "w.yaml": text }), ...words);
  const claims: { need: string; code?: string }[] = JSON.parse(stdout).claims;
  return claims.flatMap(({ need, code }) => (need === "required" && code ? [code] : []));
}

t.test("a workload may be saved as UTF-16", async (t) => {
  const folder = t.testdir({ "w.yaml": Buffer.from(`\ufeff${workload}`, "utf16le") });
  t.match(await callCliIn(folder, "validate", "w.yaml"), { code: 0 });
});

t.test("a scripted partition that cuts no link has no effect", async (t) => {
  const step = "{ at: 1s, action: inject, id: a, fault: partition, instance: { targets: [n3] } }";
  const gaps = await gapsOf(t, `${workload}nemesis: { script: [${step}] }`);
  t.ok(gaps.includes("no-effect:partition"));
});

t.test("a read-only transaction does not count as a write", async (t) => {
  const gaps = await gapsOf(
    t,
    `name: reads
system: two-phase-commit
model: list-append
duration: 5s
rate: 30/s
operations: [{ f: txn, length: 1..1 }]
check: [{ checker: transactions, consistency: serializable }]`,
  );
  t.same(gaps, ["too-few-writes"], "about half of 150 transactions write, and 100 must");
});

t.test("requests arrive close enough together to expose a lost update", async (t) => {
  const bin = fileURLToPath(
    new URL("../../simulation/maelstrom/testing/node.mjs", import.meta.url),
  );
  const words =
    "-w g-counter --node-count 2 --rate 100 --time-limit 2 --seeds 1..3 --json lin-kv overwrites";
  const { stdout } = await callCliIn(
    t.testdir(),
    "maelstrom",
    "test",
    "--bin",
    bin,
    ...words.split(" "),
  );
  t.match(JSON.parse(stdout), { verdicts: { invalid: 3 } });
});
