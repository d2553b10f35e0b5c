import t from "tap";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { simulatorOnThisThread } from "../../simulation/simulator/testing/on-this-thread.ts";
import { chooseEntrants } from "./entrants.ts";
import { trialRunner } from "./run-trials.ts";
import { type MeasureOptions, measureBugs, measureCorrect } from "./trials.ts";

// A small scorecard. Generic schedules must catch each catalogued bug within this many seeds, except the few that document why
// they need guidance, and must raise no false positive on the correct build.

/** Most bugs need a few runs. The limit is generous, because every change to the search gives the seeds other workloads. */
const runsMax = 300;
/** These can need hundreds of runs, which takes too long here. `whitewater scorecard` covers them. */
const rare = new Set(["M8", "M14", "M38"]);
/** For the same reason, only two bugs of each non-Raft store run here. Each of the others has a test of its repro. */
const beyondSample = /^[GPTZ](?![12]$)/;

const registries = await loadRegistries();
const catalogue = (await chooseEntrants(registries, null, true)).entrants;
const entrants = catalogue.map((entrant) => ({
  ...entrant,
  bugs: entrant.bugs.filter(
    ({ id, guided }) => guided === null && !rare.has(id) && !beyondSample.test(id),
  ),
}));
const runTrials = trialRunner({
  registries,
  driver: simulatorOnThisThread,
  folder: "",
  onProgress: () => undefined,
});
const options: MeasureOptions = {
  entrants,
  runTrials,
  budgetSeconds: 600,
  runsMax,
  stopsWhenCaught: true,
  jobs: 1,
  witness: () => null,
  onBug: () => undefined,
  onError: (seed, error) => t.fail(`seed ${seed}: ${error}`),
  drainSignal: new AbortController().signal,
  abortSignal: new AbortController().signal,
};
const scores = await measureBugs(options);

t.test("generic schedules catch what needs no guidance", async (t) => {
  for (const { id, breaks, caught, runs } of scores) {
    t.ok(caught > 0, `${id} within ${runs} runs: ${breaks}`);
  }
});

t.test("few bugs need guidance", async (t) => {
  const all = catalogue.flatMap(({ bugs }) => bugs);
  const guided = all.filter((bug) => bug.guided !== null).map(({ id }) => id);
  t.ok(guided.length * 100 <= all.length * 15, `${guided}`);
});

t.test("no false positive over the correct build", async (t) => {
  const few = scores.map((score) => ({ ...score, runs: 1 }));
  t.match(await measureCorrect(options, few), { falseAlarms: 0, unknown: 0 });
});
