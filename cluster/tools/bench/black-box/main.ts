import { parseArgs } from "node:util";
import { messageOf } from "porcupine-ts/internal";
import { parseInteger, parseTime } from "../../../cli/terminal/inputs.ts";
import { InputError } from "../../../interfaces/errors.ts";
import type { BugInfo } from "../../../interfaces/system.ts";
import { errorKind } from "../../../run/execute/error-kind.ts";
import { failedCheckers } from "../../../run/execute/sim-summary.ts";
import type { RunPlan } from "../../../run/planning/plan-run.ts";
import { explainRun } from "../../../run/verdict/explain/explain-run.ts";
import {
  describeBug,
  describeSearch,
  describeSystem,
  type Measured,
  type Outcome,
  type Runs,
  type Searched,
} from "./figures.ts";
import { builtInSystems, planDefaultRun, planSearch } from "./plan.ts";
import { searchVirtually } from "./search.ts";
import { showRun } from "./show.ts";
import { evaluateVirtual, type Planted, runVirtually } from "./virtual-run.ts";

// Measures how many planted bugs the default run of a system file finds. cluster/cli/scorecard/README.md lists the flags.

const text = { type: "string" } as const;
const ofRuns = { variant: text, nemesis: text, duration: text };
const { values: flags } = parseArgs({
  options: {
    only: text,
    seeds: text,
    "first-seed": text,
    bugs: text,
    show: text,
    search: text,
    file: text,
    ...ofRuns,
  },
});
const {
  only,
  seeds = "5",
  "first-seed": first = "1",
  bugs: which,
  show,
  search,
  file,
  ...settings
} = flags;

/** The letter of a bug's id, such as `M`. */
const seriesOf = ({ id }: BugInfo): string => id.replace(/\d.*/, "");

/** The systems and bugs that these names select. No name selects all. */
function select(names: readonly string[]) {
  const namesOf = (bug: BugInfo): string[] => [bug.id, seriesOf(bug)];
  const all = builtInSystems.flatMap(({ name, bugs }) => [name, ...bugs.flatMap(namesOf)]);
  const unknown = names.find((name) => !all.includes(name));
  if (unknown !== undefined)
    throw new InputError(`expected a built-in system, a bug or a letter such as M, got ${unknown}`);
  return builtInSystems.flatMap((builtIn) => {
    const isWhole = names.length === 0 || names.includes(builtIn.name);
    const bugs = builtIn.bugs
      .filter(({ equivalent }) => equivalent === null)
      .filter((bug) => isWhole || namesOf(bug).some((name) => names.includes(name)))
      .sort((a, b) => a.id.localeCompare(b.id, "en", { numeric: true }));
    return isWhole || bugs.length > 0 ? [{ builtIn, bugs }] : [];
  });
}

/** Runs each plan. For the correct system, prints why a run was not `valid`. */
async function runAll(plans: readonly RunPlan[], planted: Planted): Promise<Runs> {
  const outcomes: Outcome[] = [];
  for (const plan of plans) {
    const run = runVirtually(plan, planted);
    const evaluation = await evaluateVirtual(plan, run);
    const { verdict, checks } = evaluation;
    const { durationMs } = run;
    outcomes.push({ seed: plan.seed, verdict, durationMs, caughtBy: failedCheckers(checks) });
    if (planted.bug !== null || verdict === "valid") continue;
    const { sentence } = explainRun(evaluation, { durationMs });
    console.log(
      `  seed ${plan.seed}: ${verdict === "invalid" ? "FALSE ALARM" : verdict}: ${sentence}`,
    );
    if (verdict === "invalid") process.exitCode = 1;
  }
  return outcomes;
}

async function measure(): Promise<void> {
  const firstSeed = parseInteger("--first-seed", first, 0, 1e9);
  const length = parseInteger("--seeds", seeds, 1, 1000);
  console.log("X: found   .: valid   u: unknown   v: vacuous   !: invalid without the bug too");
  for (const { builtIn, bugs } of select(only?.split(",") ?? [])) {
    console.log(`\n${builtIn.name}`);
    const plans = await Promise.all(
      Array.from({ length }, (_, at) => planDefaultRun(builtIn, firstSeed + at, settings)),
    );
    for (const fault of new Set(plans.flatMap(({ skippedFaults }) => skippedFaults)))
      console.log(`  skipped: ${fault}`);
    const correct = await runAll(plans, { builtIn, bug: null });
    const measured: Measured[] = [];
    for (const bug of which === "none" ? [] : bugs) {
      const runs = await runAll(plans, { builtIn, bug });
      console.log(describeBug(bug.id, runs, correct));
      measured.push({ series: seriesOf(bug), runs });
    }
    console.log(describeSystem(measured, correct));
  }
}

async function measureSearch(budgetMs: number): Promise<void> {
  const asked = { budgetMs, firstSeed: parseInteger("--first-seed", first, 0, 1e9) };
  for (const { builtIn, bugs } of select(only?.split(",") ?? [])) {
    console.log(`\n${builtIn.name}`);
    const planBoot = await planSearch(builtIn, file);
    await searchVirtually(planBoot, { builtIn, bug: null }, asked);
    const found: Searched[] = [];
    for (const bug of which === "none" ? [] : bugs) {
      const { foundMs = Infinity, caughtBy = [] } =
        (await searchVirtually(planBoot, { builtIn, bug }, asked)) ?? {};
      const time = Number.isFinite(foundMs) ? `${(foundMs / 60_000).toFixed(1)} min` : "missed";
      console.log(`  ${bug.id.padEnd(4)} ${time.padStart(8)}  ${caughtBy.join(", ")}`.trimEnd());
      found.push({ series: seriesOf(bug), foundMs });
    }
    for (const line of describeSearch(found, budgetMs)) console.log(line);
  }
}

async function main(): Promise<void> {
  if (file !== undefined && search === undefined) throw new InputError("--file needs --search");
  if (show !== undefined) return showOne(show);
  if (which !== undefined && which !== "none")
    throw new InputError(`--bugs takes only none, got ${which}. Select bugs with --only`);
  await (search === undefined ? measure() : measureSearch(parseTime("--search", search, "30m")));
  const { user, system } = process.cpuUsage();
  console.log(`\nCPU time: ${Math.round((user + system) / 1e6)} s`);
}

async function showOne(spec: string): Promise<void> {
  const [name = "", seed = "1"] = spec.split(":");
  for (const { builtIn, bugs } of select([name]).slice(0, 1)) {
    const bug = bugs.find(({ id }) => id === name) ?? null;
    if (bug === null && name !== builtIn.name)
      throw new InputError(`--show takes one bug or system, got ${name}`);
    const number = parseInteger("--show", seed, 0, 1e9);
    const plan =
      search === undefined
        ? await planDefaultRun(builtIn, number, settings)
        : (await planSearch(builtIn, file))(number);
    await showRun(plan, { builtIn, bug });
  }
}

await main().catch((error: unknown) => {
  if (errorKind(error) !== "badInput") throw error;
  console.error(`error: ${messageOf(error)}`);
  process.exitCode = 64;
});
