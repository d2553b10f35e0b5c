import t from "tap";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { simDriver } from "../../simulation/simulator/driver/driver.ts";
import { simulatorOnThisThread } from "../../simulation/simulator/testing/on-this-thread.ts";
import { trialRunner } from "./run-trials.ts";
import type { Limits } from "./trials.ts";

const text = `name: short
system: raft-kv
duration: DURATION
rate: 50/s
keys: { count: 3 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis: { faults: [] }
after: { settle: 200ms }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 1 }]
`;

const registries = await loadRegistries();
const context = {
  registries,
  driver: simulatorOnThisThread,
  folder: "",
  onProgress: () => undefined,
};
const runSimulatedTrials = trialRunner(context);

function workload(duration: string): Workload {
  return loadWorkload({ file: "w.yaml", text: text.replace("DURATION", duration), registries });
}

function limits(more: Partial<Limits>): Limits {
  const never = new AbortController().signal;
  const onError = (seed: number, error: string): void => {
    t.fail(`seed ${seed}: ${error}`);
  };
  return {
    budgetSeconds: 60,
    runsMax: 3,
    drainSignal: never,
    abortSignal: never,
    onError,
    ...more,
  };
}

const seeds = { first: 4, step: 2 };

t.test("the requested seeds are run", async (t) => {
  const workloads = [workload("1s")];
  const trials = await runSimulatedTrials({ workloads, bug: null }, seeds, limits({}));
  t.match(trials, [{ seed: 4, verdict: /^valid$/ }, { seed: 6 }, { seed: 8 }]);
});

t.test("a run lasts as long as its clients wait", async (t) => {
  // The end of the load keeps the last holder from releasing the lock that the others wait for.
  const locks = loadWorkload({
    file: "w.yaml",
    text: `name: patient
system: kvsrv
duration: 1s
clients: 4
timeout: 11m
keys: { count: 1 }
operations: [{ f: acquire }, { f: release }]
nemesis: { faults: [] }
check: [{ checker: linearizable, model: mutex }, { checker: liveness }, { checker: stats, okAtLeast: 1 }]
`,
    registries,
  });
  const trials = await runSimulatedTrials({ workloads: [locks], bug: null }, seeds, limits({}));
  t.match(trials, [{ verdict: /^valid$/ }, { verdict: /^valid$/ }, { verdict: /^valid$/ }]);
});

t.test("an internal error is reported with its seed, and does not count as a trial", async (t) => {
  const errors: [number, string][] = [];
  // No loadable workload has such a checker.
  const plain = workload("1s");
  const broken = { ...plain, check: [...plain.check, { checker: "no-such", options: {} }] };
  const trials = await runSimulatedTrials(
    { workloads: [broken], bug: null },
    seeds,
    limits({ onError: (seed, error) => errors.push([seed, error]) }),
  );

  t.same(trials, []);
  t.same(
    errors.map(([seed]) => seed),
    [4, 6, 8],
  );
  for (const [, error] of errors) t.match(error, /unknown checker no-such/);
});

t.test("runs stop once the budget is spent", async (t) => {
  const what = { workloads: [workload("1s")], bug: null };
  t.equal((await runSimulatedTrials(what, seeds, limits({ budgetSeconds: 1e-9 }))).length, 1);
});

for (const signal of ["drainSignal", "abortSignal"]) {
  t.test(`a run in progress is dropped after the ${signal}`, async (t) => {
    const stop = new AbortController();
    // Hours of virtual time: it does not end within this test.
    const what = { workloads: [workload("10h")], bug: null };
    const runTrials = trialRunner({ ...context, driver: simDriver() });
    const trials = runTrials(what, seeds, limits({ [signal]: stop.signal, runsMax: 1 }));
    stop.abort();
    t.same(await trials, []);
  });
}
