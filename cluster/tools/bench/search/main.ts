// Measures how quickly the search of `scorecard` catches bugs that nobody tuned it for. A language model wrote the bugs in
// unseen-bugs.json from the systems' code, without seeing the schedules or the generic workloads.
// If you work on the search, do not open that file or use --reveal: a bug that you have seen no longer measures anything.
//
//   npm run bench -- search [--runs 1000] [--only U01,U02] [--searches 1] [--checkout DIR] [--out FILE] [--reveal]
//
// With --catalogue, it measures the bugs of `whitewater list bugs` instead, such as --only M14,M51.
// Results are appended to --out, by commit. The same command resumes them, also with a higher --runs. Uses one core.
import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { parseInteger } from "../../../cli/terminal/inputs.ts";
import { projectRoot } from "../../../interfaces/utilities/project.ts";
import { loadSystems } from "../../../simulation/registry/systems.ts";
import { openSearch, type SoughtBug, seedsPerSearch } from "./planted-copy.ts";
import { unseenBugs } from "./unseen-bugs.ts";

/** The totals of one search so far. A later line in the file replaces an earlier line. */
type Progress = Record<"commit" | "id" | "subject", string> &
  Record<"firstSeed" | "runs" | "cpuSeconds" | "vacuous" | "unknown" | "errors", number> & {
    caughtBy: readonly string[] | null;
    /** The first seed that ended with an internal error. As in `scorecard`, that is not a catch. */
    errorSeed?: number;
  };

const { values: flags } = parseArgs({
  options: {
    runs: { type: "string", default: "1000" },
    only: { type: "string" },
    searches: { type: "string", default: "1" },
    checkout: { type: "string", default: projectRoot },
    out: { type: "string", default: join(projectRoot, ".build", "search.jsonl") },
    catalogue: { type: "boolean", default: false },
    reveal: { type: "boolean", default: false },
  },
});
const runsMax = parseInteger("--runs", flags.runs, 1, seedsPerSearch);
const searches = parseInteger("--searches", flags.searches, 1, 1000);
const known: readonly SoughtBug[] = flags.catalogue
  ? (await loadSystems()).flatMap(({ name: subject, bugs }) =>
      bugs.flatMap(({ id, equivalent }) => (equivalent === null ? { id, subject } : [])),
    )
  : unseenBugs;
const bugs = (flags.only?.split(",") ?? known.map(({ id }) => id)).map((id) => {
  const bug = known.find((one) => one.id === id.toUpperCase());
  if (bug === undefined) throw new Error(`--only must list IDs such as ${known[0]?.id}, got ${id}`);
  return bug;
});
const checkout = resolve(flags.checkout);
const git = (...args: string[]): string =>
  execFileSync("git", args, { cwd: checkout, encoding: "utf8" }).trim();
// Uncommitted changes cannot be identified later, so their results are never resumed.
const changes = git("status", "--porcelain") === "" ? "" : `+${Date.now()}`;
const commit = git("rev-parse", "--short=12", "HEAD") + changes;
const search = await openSearch(checkout);
const stored = readFileSync(flags.out, { encoding: "utf8", flag: "a+" })
  .split("\n")
  .flatMap((line): Progress[] => (line === "" ? [] : [JSON.parse(line)]));

async function measure(bug: SoughtBug, firstSeed: number): Promise<Progress> {
  const { id, subject } = bug;
  const counts = { runs: 0, cpuSeconds: 0, vacuous: 0, unknown: 0, errors: 0 };
  const start = stored.findLast(
    (one) => one.commit === commit && one.id === id && one.firstSeed === firstSeed,
  ) ?? { commit, id, subject, firstSeed, ...counts, caughtBy: null };
  if (start.caughtBy !== null || start.runs >= runsMax) return start;
  const now: Progress = { ...start };
  const save = (): void => appendFileSync(flags.out, `${JSON.stringify(now)}\n`);
  const task = { subject, bug, first: firstSeed + start.runs, runsMax: runsMax - start.runs };
  await search(task, (result, cpuSeconds) => {
    now.runs += 1;
    now.cpuSeconds = Number((start.cpuSeconds + cpuSeconds).toFixed(2));
    if ("error" in result) {
      now.errors += 1;
      now.errorSeed ??= result.seed;
    } else if (result.verdict === "invalid") now.caughtBy = result.caughtBy;
    else if (result.verdict !== "valid") now[result.verdict] += 1;
    if (now.caughtBy === null && now.runs % 50 === 0 && now.runs < runsMax) save();
  });
  if (now.caughtBy !== null && (await repeat(subject, lastSeed(now), null)).startsWith("invalid")) {
    throw new Error(`${subject} fails with seed ${lastSeed(now)} even without ${id}`);
  }
  save();
  return now;
}

function lastSeed({ firstSeed, runs }: Progress): number {
  return firstSeed + runs - 1;
}

/** Repeats one run, and returns its verdict and sentence. */
async function repeat(subject: string, seed: number, bug: SoughtBug | null): Promise<string> {
  let text = "";
  await search({ subject, bug, first: seed, runsMax: 1 }, (result) => {
    text = "error" in result ? result.error : `${result.verdict}: ${result.sentence}`;
  });
  return text;
}

/** The upper median, so that a bug counts as caught only if most searches caught it. */
function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Infinity;
}

console.log(`${commit}: the median of ${searches} per bug, saved in ${flags.out}`);
console.log("ID   Subject            Runs    CPU s  Caught  Checkers");
const medians: number[] = [];
for (const bug of bugs) {
  const all: Progress[] = [];
  for (let at = 0; at < searches; at++) all.push(await measure(bug, 1 + at * seedsPerSearch));
  const caught = all.filter(({ caughtBy, runs }) => caughtBy !== null && runs <= runsMax);
  const toCatch = (field: "runs" | "cpuSeconds"): number =>
    median(all.map((one) => (caught.includes(one) ? one[field] : Infinity)));
  const runs = toCatch("runs");
  medians.push(runs);
  const [count, cpu] =
    runs === Infinity ? [`>${runsMax}`, "-"] : [`${runs}`, toCatch("cpuSeconds").toFixed(1)];
  const notes = [...new Set(caught.flatMap(({ caughtBy }) => caughtBy ?? []))];
  const errors = all.reduce((sum, one) => sum + one.errors, 0);
  if (errors > 0) notes.push(`internal errors: ${errors}`);
  const columns = [bug.id.padEnd(3), bug.subject.padEnd(16), count.padStart(5), cpu.padStart(7)];
  console.log(
    [...columns, `${caught.length}/${searches}`.padStart(6), notes.join(", ")].join("  "),
  );
  if (!flags.reveal) continue;
  console.log(bug);
  const seeds = [...caught.map(lastSeed), ...all.flatMap(({ errorSeed }) => errorSeed ?? [])];
  for (const seed of seeds) console.log(`seed ${seed}: ${await repeat(bug.subject, seed, bug)}`);
}
for (const limit of new Set([100, 1000, runsMax].filter((runs) => runs <= runsMax))) {
  const count = medians.filter((runs) => runs <= limit).length;
  const share = Math.round((100 * count) / bugs.length);
  console.log(`Caught within ${limit} runs: ${count} of ${bugs.length} (${share}%)`);
}
