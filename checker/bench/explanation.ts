import { existsSync, readdirSync } from "node:fs";
import type { Operations } from "../history/operations.ts";
import { operationsOf } from "../history/operations-of.ts";
import type * as Api from "../index.ts";
import { corrupt } from "../testing/corrupt.ts";
import { generateHistory } from "../testing/histories.ts";
import { createRandom } from "../testing/random.ts";
import { recorded, stopwatch } from "./measure.ts";

/** Many short `cas-register` histories, to compare the time of the verdict with the time of its explanation. */
export type Corpus = {
  readonly name: string;
  /** Empty if the folder has no such histories. */
  load(folder: string): Operations[];
};

/** Times are CPU times for the whole corpus (user and system, all threads). */
export type Timed = {
  readonly histories: number;
  readonly invalid: number;
  readonly largestCore: number;
  readonly coldMs: number;
  readonly warmMs: number;
};

export const corpora: readonly Corpus[] = [
  { name: "explanation, generated", load: generated },
  {
    name: "explanation, recorded etcd",
    load: (folder) =>
      (existsSync(folder) ? readdirSync(folder) : [])
        .filter((file) => /^etcd.*\.log$/.test(file))
        .map((file) => recorded(folder, file).operations),
  },
];

/** Like Jepsen's etcd histories: five clients, five values, many timeouts, and several wrong results. */
function generated(): Operations[] {
  const random = createRandom(7);
  const shape = { model: "cas-register", operations: 80, clients: 5, keys: 1, lost: 0.15 };
  const values = ["a", "b", "c", "d", "e"];
  return Array.from({ length: 100 }, () => {
    let ops = generateHistory({ ...shape, rotateAfter: Infinity, maybe: 0, values }, random);
    for (let changes = 0; changes < 4; changes++) ops = corrupt(ops, random);
    return operationsOf(ops);
  });
}

/** The compiler's threads are still busy during the first passes. */
const warmUpPasses = 10;
const timedPasses = 15;
const budget = { stepsMax: 1e8, configurationsMax: 4e6, shouldStop: () => false };

/** Checks a corpus repeatedly in this process, which must be fresh. Returns null if the corpus is empty. */
export function timeCorpus(all: Operations[], explain: boolean, api: typeof Api): Timed | null {
  const model = api.models["cas-register"];
  if (model === undefined || all.length === 0) return null;
  const pass = () => {
    const stop = stopwatch();
    const results = all.map((operations) =>
      api.checkLinearizable(model, operations, budget, { explain }),
    );
    return { results, ms: stop().coldCpuMs };
  };
  const { results, ms: coldMs } = pass();
  const times = Array.from({ length: warmUpPasses + timedPasses }, () => pass().ms);
  return {
    histories: results.length,
    invalid: results.filter(({ verdict }) => verdict === "invalid").length,
    largestCore: Math.max(...results.map(({ anomalies }) => anomalies[0]?.core?.length ?? 0)),
    coldMs,
    warmMs: median(times.slice(warmUpPasses)),
  };
}

export function median(times: readonly number[]): number {
  return times.toSorted((a, b) => a - b)[times.length >> 1] ?? Number.NaN;
}
