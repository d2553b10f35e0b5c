import { checkLinearizable } from "../checkers/order/linearizable.ts";
import { checkers } from "../checkers.ts";
import type { Model } from "../contracts/model.ts";
import type { Operations } from "../history/operations.ts";
import { decide } from "../linearizability/decide.ts";
import { models } from "../models.ts";
import { loadTransactions } from "../node/load-transactions.ts";
import { readHistory } from "../node/read-history.ts";
import { readOperations, withFile } from "../node/read-operations.ts";
import { streamHistory } from "../node/stream-history.ts";
import { generateLarge } from "../testing/large-histories.ts";
import { unlimited } from "../testing/script.ts";
import { type Engine, expectedOf, type Row } from "./rows.ts";

/** The measurements of one row, taken in a fresh process. */
export type Measured = {
  readonly engine: string;
  readonly verdict: string;
  /** Whether every verdict is the expected one. */
  readonly isRight: boolean;
  readonly coldMs: number;
  /** The CPU time of the cold run (user and system, all threads), which a busy machine does not affect. */
  readonly coldCpuMs: number;
  readonly warmMs?: number | null;
  /** The slowest of many files, warm. */
  readonly eachMs?: number | null;
  /** Peak resident size minus the size of this process before it had a history, in MB of 2^20 bytes. */
  readonly memoryMb: number;
  /** The number of operations in the core, if the whole checker ran. */
  readonly core?: number | null;
};

type Cold = Pick<Measured, "coldMs" | "coldCpuMs" | "memoryMb">;

export type System = {
  readonly model: Model;
  readonly operations: Operations;
  readonly expected: string | undefined;
};

/** The time limit for warm runs. They end sooner once both limits below are met; tiny checks need thousands of runs. */
const warmMs = 3000;
const warmRuns = 200;
const warmLeastMs = 500;
/** A check that takes longer ends with `unknown`. */
const limitMs = 60_000;
const configurationsMax = 40_000_000;

/** Starts to measure. The function that it returns gives the times so far, and the memory above `emptyBytes`. */
export function stopwatch(emptyBytes: number = process.memoryUsage().rss): () => Cold {
  const [cpuBefore, startedAt] = [process.cpuUsage(), performance.now()];
  return () => {
    const coldMs = performance.now() - startedAt;
    const { user, system } = process.cpuUsage(cpuBefore);
    const memoryMb = process.resourceUsage().maxRSS / 1024 - emptyBytes / 2 ** 20;
    return { coldMs, coldCpuMs: (user + system) / 1000, memoryMb };
  };
}

/** Measures a row by running its check in this process, which must be fresh. */
export function measure({ what, goal }: Row, folder: string): Measured {
  const emptyBytes = process.memoryUsage().rss;
  if (what.kind !== "made" && what.kind !== "files") {
    throw new RangeError(`a ${what.kind} row cannot be measured as a single check`);
  }
  const { engine } = what;
  const systems: System[] =
    what.kind === "made"
      ? [made(what.shape.model, generateLarge(what.shape), goal.verdict)]
      : what.files.map((file) => recorded(folder, file));

  const stop = stopwatch(emptyBytes);
  const first = systems.map((system) => check(system, engine));
  const cold = stop();
  const best = warm(systems, engine, cold.coldMs);
  const verdicts = new Set(first.map(({ verdict }) => verdict));
  return {
    engine: [...new Set(first.map(({ engine }) => engine))].join(", "),
    verdict: verdicts.size === 1 ? [...verdicts].join() : "each as expected",
    isRight: first.every(({ verdict }, place) => verdict === systems[place]?.expected),
    ...cold,
    warmMs: best?.total ?? null,
    eachMs: best?.most ?? null,
    core: first[0]?.core ?? null,
  };
}

/** Reads and checks a file; how long the whole program takes is measured from outside. */
export async function stream({ what, goal }: Row, file: string): Promise<Measured> {
  if (what.kind !== "streamed") throw new RangeError("only a streamed row reads a file");
  const stop = stopwatch();
  const chooseModel = (): Model => modelOf(what.shape.model);
  const { verdict } = (await streamHistory({ file, chooseModel })).result;
  const { user, system } = process.cpuUsage();
  const coldCpuMs = (user + system) / 1000;
  return { engine: "stream", verdict, isRight: verdict === goal.verdict, ...stop(), coldCpuMs };
}

/** Reads a file and checks it once. The memory includes the history. The times include the reading only for a CSV. */
export async function measureRun({ what, goal }: Row, file: string): Promise<Measured> {
  if (!("check" in what)) throw new RangeError(`a ${what.kind} row names no checker`);
  const [name, , options = {}] = what.check;
  const { check, checkOperations } = checkers[name] ?? {};
  const emptyBytes = process.memoryUsage().rss;
  const withReading = stopwatch(emptyBytes);
  const read =
    checkOperations === undefined
      ? await readHistory(file)
      : withFile(file, (fd) => readOperations(fd, { format: "auto" }));
  const stop = what.kind === "run" ? stopwatch(emptyBytes) : withReading;
  const result =
    "ops" in read
      ? check?.(read.ops, options, unlimited)
      : checkOperations?.(read.operations, options, unlimited);
  const verdict = result?.verdict ?? "no such checker";
  return { engine: name, verdict, isRight: verdict === goal.verdict, ...stop() };
}

function made(model: string, operations: Operations, expected: string | undefined): System {
  return { model: modelOf(model), operations, expected };
}

export function recorded(folder: string, file: string): System {
  const model = modelOf(file.startsWith("etcd") ? "cas-register" : "kv");
  const format = file.endsWith(".log") ? "jepsen-log" : "kv";
  const { operations } = withFile(`${folder}/${file}`, (fd) => readOperations(fd, { format }));
  return { model, operations, expected: expectedOf(file) };
}

function modelOf(name: string): Model {
  const model = models[name];
  if (model === undefined) throw new RangeError(`no model ${name}`);
  return model;
}

type Checked = { readonly verdict: string; readonly engine: string; readonly core: number | null };

function check({ model, operations }: System, engine: Engine): Checked {
  const endAt = performance.now() + limitMs;
  const shouldStop = (): boolean => performance.now() > endAt;
  const budget = { stepsMax: Infinity, configurationsMax, shouldStop };
  if (engine === "checker") {
    const result = checkLinearizable(model, operations, budget);
    const core = result.anomalies[0]?.core?.length ?? null;
    return { verdict: result.verdict, engine: String(result.stats?.["engine"]), core };
  }
  const { fastPath: _, ...searched } = model;
  const decision = decide(engine === "search" ? searched : model, operations, budget);
  return { verdict: decision.verdict, engine: decision.engine, core: null };
}

/** The best time of many repetitions, in total and for the slowest system. Null if a single run is too long. */
function warm(
  systems: readonly System[],
  engine: Engine,
  coldMs: number,
): { total: number; most: number } | null {
  if (coldMs > warmMs) return null;
  const best = systems.map(() => Infinity);
  const beganAt = performance.now();
  for (let run = 0; performance.now() < beganAt + (run < warmRuns ? warmMs : warmLeastMs); run++) {
    for (const [place, system] of systems.entries()) {
      const startedAt = performance.now();
      check(system, engine);
      best[place] = Math.min(best[place] ?? Infinity, performance.now() - startedAt);
    }
  }
  return { total: best.reduce((sum, ms) => sum + ms, 0), most: Math.max(...best) };
}

/** Enough runs to warm up. */
const transactionRuns = 10;

/** Reads and checks a file of transactions, first cold in this fresh process and then repeatedly. */
export function measureTransactions(path: string): Measured {
  const once = () => {
    const stop = stopwatch();
    const loaded = withFile(path, (fd) => loadTransactions(fd, { format: "auto" }, () => {}));
    return { verdict: loaded.check({}).verdict, ...stop() };
  };
  const first = once();
  const warmMs = Math.min(...Array.from({ length: transactionRuns }, () => once().coldMs));
  return { engine: "transactions", ...first, isRight: first.verdict === "valid", warmMs };
}
