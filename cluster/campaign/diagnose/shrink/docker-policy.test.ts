import t from "tap";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { noRuns } from "../rate.ts";
import type { TrialResult } from "../trial.ts";
import { dockerPolicy } from "./docker-policy.ts";
import type { Candidate, Policy } from "./policy.ts";

type Outcome = TrialResult["outcome"];

function candidate(pass: Candidate["pass"], size: Partial<Candidate["size"]> = {}, round = 0) {
  const whole = { faults: 1, durationMs: 1e4, nodes: 5, clients: 2, keys: 1, background: false };
  return { workload: {}, seed: 1, change: "", pass, round, size: { ...whole, ...size } };
}

async function decide(policy: Policy, one: Candidate, outcomeOf: (run: number) => Outcome) {
  let runs = 0;
  const run = async () => ({ outcome: outcomeOf(runs++), reason: "" });
  const failed = await policy.stillFails(one, run);
  return { outcome: failed?.outcome ?? null, runs };
}

/** A policy that knows of `percent` failures in 100 runs. */
const policyAt = (percent: number) =>
  dockerPolicy({ ...noRuns, same: percent, clean: 100 - percent });

/** The share of 400 candidates that are accepted, if each fails at the rate `actual`. */
async function acceptedShare(measured: number, actual: number, one: Candidate): Promise<number> {
  const rng = createRng(1);
  const outcomeOf = () => (rng.chance(actual, 100) ? "same" : "clean");
  let accepted = 0;
  for (let trial = 0; trial < 400; trial++)
    if ((await decide(policyAt(measured), one, outcomeOf)).outcome === "same") accepted++;
  return accepted / 400;
}

for (const [percent, repeats] of [
  [10, 16],
  [25, 6],
  [50, 3],
  [75, 2],
  [100, 1],
] as const) {
  t.test(`at a rate of ${percent}%, a candidate gets ${repeats} runs`, async (t) => {
    const clean = await decide(policyAt(percent), candidate("faults"), () => "clean");
    t.same(clean, { outcome: null, runs: repeats });
    t.ok((await acceptedShare(percent, percent, candidate("faults"))) >= 0.77);
    t.ok((await acceptedShare(percent, percent, candidate("faults", {}, 1))) >= 0.93);
  });
}

t.test("less load is rarely accepted if it makes the failure much rarer", async (t) => {
  t.ok((await acceptedShare(90, 10, candidate("clients"))) < 0.03);
  t.ok((await acceptedShare(90, 90, candidate("clients"))) > 0.75);
});

t.test("without a measured rate, accepted candidates supply it", async (t) => {
  const repeatsAfter = async (...outcomes: Outcome[]) => {
    const policy = dockerPolicy(null);
    await decide(policy, candidate("faults"), (run) => outcomes[run] ?? "clean");
    return (await decide(policy, candidate("faults"), () => "clean")).runs;
  };
  const atFirst = await decide(dockerPolicy(null), candidate("faults"), () => "clean");
  t.equal(await repeatsAfter(), atFirst.runs, "a rejected candidate says nothing about the rate");
  t.equal(await repeatsAfter("same"), 2);
  t.equal(await repeatsAfter("clean", "clean", "clean", "same"), 6);
});

t.test("an undecided run is neither a pass nor a failure", async (t) => {
  const after = (...outcomes: Outcome[]) =>
    decide(policyAt(100), candidate("faults"), (run) => outcomes[run] ?? "undecided");
  t.same(await after("undecided", "same"), { outcome: "same", runs: 2 });
  t.same(await after(), { outcome: null, runs: 2 });
  t.same(await after("other", "same"), { outcome: null, runs: 1 });
});

t.test("the closest fault comes first, and a cluster with faults keeps three nodes", async (t) => {
  const { choose } = dockerPolicy(null);
  const [none, closest, pair] = [0, 1, 2].map((faults) => candidate("faults", { faults }));
  t.same(choose?.([none, closest, pair] as Candidate[]), [closest, none, pair]);
  const sizes = (faults: number) =>
    choose?.([1, 2, 3].map((nodes) => candidate("nodes", { nodes, faults }))).map(
      ({ size }) => size.nodes,
    );
  t.same([sizes(1), sizes(0)], [[3], [1, 2, 3]]);
});

t.test("a group of close faults comes before the other small subsets", async (t) => {
  const subsets = [0, 1, 1, 2, 3, 6, 8].map((faults) => candidate("faults", { faults }));
  const chosen = dockerPolicy(null).choose?.(subsets);
  t.same(
    chosen?.map(({ size }) => size.faults),
    [1, 6, 0, 1, 2, 3, 8],
  );
});

t.test("the random round tries a few candidates, and none without faults", async (t) => {
  const random = [0, 1, 0, 2, 1, 2].map((faults) => candidate("faults", { faults }, 1));
  const chosen = dockerPolicy(null).choose?.(random);
  t.same(
    chosen?.map(({ size }) => size.faults),
    [1, 2, 1],
  );
});

t.test("a load with faults is not cut below 10 s", async (t) => {
  const [short, long] = [4000, 15_000].map((durationMs) => candidate("duration", { durationMs }));
  const faultless = candidate("duration", { durationMs: 4000, faults: 0 });
  t.same(dockerPolicy(null).choose?.([short, long, faultless] as Candidate[]), [long, faultless]);
});
