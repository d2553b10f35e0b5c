import { type ChildProcess, fork } from "node:child_process";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { models } from "../models.ts";
import { Tally } from "../testing/comparison.ts";
import { createRandom } from "../testing/random.ts";
import { compareWithReference, referenced } from "../testing/reference.ts";
import type { Found, Job } from "./worker.ts";

/**
 * `npm run fuzz:checker`: on small random histories, compares every checker of data with its reference, and then every engine
 * with the oracle for all models.
 *
 * Exits with code 1 on any difference. The histories depend only on seed and count, not on the machine. Ctrl-C stops the run
 * and prints what was found so far.
 */
const usage = `usage: fuzz:checker [--count N] [--seed N] [--model NAME] [--checker NAME|all] [--jobs N]
  --count   histories per model (default 1000000) and per checker (default 100000)
  --seed    of the first histories (default 1)
  --model   only this model
  --checker only this checker of data, or all of them: ${referenced.join(", ")}
  --jobs    processes for the models (default: one a core)`;

const jobSize = 20_000;
const printedMax = 5;
/** The maximum number of batches per model. The seeds of two models are this far apart. */
const sharesMax = 10_007;

type Total = Tally & { differences: number };

function readOptions() {
  const { values } = parseArgs({
    options: {
      count: { type: "string" },
      seed: { type: "string", default: "1" },
      model: { type: "string" },
      checker: { type: "string" },
      jobs: { type: "string", default: String(availableParallelism()) },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    console.log(usage);
    process.exit(0);
  }
  const { model, checker } = values;
  const count = values.count === undefined ? undefined : Number(values.count);
  const [seed, jobs] = [Number(values.seed), Number(values.jobs)];
  const isAll = model === undefined && checker === undefined;
  const names = Object.keys(models).filter((name) => isAll || name === model);
  const checkers = referenced.filter((name) => isAll || checker === "all" || name === checker);
  const isSound = [count ?? 1, seed, jobs].every((n) => Number.isSafeInteger(n) && n > 0);
  const isUnknown =
    (model !== undefined && names.length === 0) || (checker !== undefined && checkers.length === 0);
  if (!isSound || isUnknown) {
    console.log(usage);
    process.exit(64);
  }
  return { count, seed, names, checkers, jobs };
}

/** Splits each model's histories into batches with separate seeds, alternating between models. */
function plan(names: readonly string[], count: number, seed: number): Job[] {
  const all = Object.keys(models);
  return Array.from({ length: Math.ceil(count / jobSize) }, (_, share) =>
    names.map((model) => ({
      model,
      seed: seed * 1_000_003 + all.indexOf(model) * sharesMax + share,
      count: Math.min(jobSize, count - share * jobSize),
    })),
  ).flat();
}

/** Agreement proves little if nearly all histories have the same verdict, so that fails too. */
async function fuzzChecker(name: string, count: number, seed: number): Promise<void> {
  const { verdicts, differences } = await compareWithReference(name, createRandom(seed), count);
  for (const difference of differences.slice(0, printedMax)) console.log(`${difference}\n`);
  const counts = Object.entries(verdicts).map(([verdict, times]) => `${times} ${verdict}`);
  console.log(
    `${name}: ${count} histories, ${counts.join(", ")}; ${differences.length} differences`,
  );
  const isOneSided = Math.min(verdicts.valid, verdicts.invalid) < count / 5;
  if (isOneSided) console.log(`${name}: at least a fifth must be valid, and a fifth invalid`);
  if (isOneSided || differences.length > 0) process.exitCode = 1;
}

async function main(): Promise<void> {
  const { count, seed, names, checkers, jobs } = readOptions();
  for (const name of checkers) await fuzzChecker(name, count ?? 100_000, seed);
  if (names.length === 0) return;
  const queue = plan(names, count ?? 1_000_000, seed);
  const all = queue.length;
  const totals = new Map<string, Total>();
  let done = 0;
  const take = (found: Found): void => {
    done++;
    add(totals, found);
    const part = `${done}/${all} jobs, ${found.job.model}`;
    if (process.stderr.isTTY) process.stderr.write(`\r${part}          `);
    else if (done % Math.ceil(all / 20) === 0) process.stderr.write(`${part}\n`);
  };
  // On Ctrl-C, finish the running batches and report everything found so far.
  process.once("SIGINT", () => queue.splice(0));
  const startedAt = performance.now();
  await Promise.all(Array.from({ length: jobs }, () => work(queue, take)));
  if (process.stderr.isTTY) process.stderr.write("\r");

  const seconds = (performance.now() - startedAt) / 1000;
  for (const [model, total] of totals) console.log(describe(model, total));
  const histories = [...totals.values()].reduce((sum, total) => sum + total.histories, 0);
  const differences = [...totals.values()].reduce((sum, total) => sum + total.differences, 0);
  console.log(`${histories} histories in ${seconds.toFixed(0)} s, ${differences} differences`);
  if (differences > 0) process.exitCode = 1;
}

/** Starts one process that runs batches until none are left. */
function work(queue: Job[], take: (found: Found) => void): Promise<void> {
  const child: ChildProcess = fork(new URL("./worker.ts", import.meta.url));
  return new Promise((resolve, reject) => {
    const next = (): void => {
      const job = queue.shift();
      if (job === undefined) child.disconnect();
      else child.send(job);
    };
    child.on("message", (found: Found) => {
      take(found);
      next();
    });
    child.on("error", reject);
    child.on("exit", (code) => {
      if (code === 0) resolve();
      else reject(new Error(`a fuzzing process exited with code ${code}`));
    });
    next();
  });
}

function add(totals: Map<string, Total>, { job, tally, differences }: Found): void {
  const { model, seed } = job;
  const total = totals.get(model) ?? { ...new Tally(), differences: 0 };
  for (const name of Object.keys(tally) as (keyof Tally)[]) total[name] += tally[name];
  for (const difference of differences) {
    if (total.differences++ < printedMax) console.log(`${difference}\n  (job with seed ${seed})\n`);
  }
  totals.set(model, total);
}

function describe(model: string, total: Total): string {
  const { histories, invalid, fast, fastInvalid, streamed } = total;
  const { witnesses, cores, minimalCores, unproven } = total;
  const share = (100 * fast) / histories;
  const texts = total.vain > 0 ? `${total.vain} with strings that no read observes; ` : "";
  return (
    `${model}: ${histories} histories, ${invalid} invalid; ` +
    `fast path decided ${share.toFixed(1)} % (${fastInvalid} invalid), ` +
    `${texts}${streamed} streamed (${total.givenUp} batches undecided); ${witnesses} witnesses replayed, ${cores} cores re-checked, ` +
    `${minimalCores} minimal (${unproven} not proven minimal); ` +
    `${total.differences} differences`
  );
}

await main();
