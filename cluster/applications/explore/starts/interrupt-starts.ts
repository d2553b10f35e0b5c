// A control boot shows the writes of each start. Each trial then boots with empty data, and kills the service after one of them.
// The checker `starts` decides.
import {
  type StartLine,
  type StartWrite,
  type StartWritesLine,
  statusOfStart,
} from "porcupine-ts/internal";
import { type JournalLine, nemesisLine } from "../../../../workloads/src/clients/recorder.ts";
import { edgeName } from "../../../interfaces/calls.ts";
import type { ExploreSpec } from "../../../interfaces/exploration.ts";
import type { CallLog } from "../../../interfaces/named-calls.ts";
import { createRng } from "../../../interfaces/utilities/rng.ts";

export type StartOptions = Pick<ExploreSpec, "tested" | "known" | "sample"> & {
  /** See `wantedStarts`. */
  readonly wanted: readonly string[];
  readonly seed: number;
  /** Boots with a kill after this write, or as a control. */
  boot(write?: StartWrite): Promise<{ readonly line: StartLine; readonly log: CallLog }>;
  record(line: JournalLine): void;
  hasTime(): boolean;
  isOver(): boolean;
  onProgress(line: string): void;
};

const repeatsMax = 3;

export async function interruptStarts(options: StartOptions): Promise<void> {
  const { record, hasTime, isOver, onProgress } = options;
  const boots: StartLine[] = [];

  /** Undefined if no further boot could show anything. */
  async function boot(write?: StartWrite): Promise<CallLog | undefined> {
    if (isOver()) return undefined;
    const { line, log } = await options.boot(write);
    if (isOver()) return undefined;
    boots.push(line);
    record(nemesisLine("start-trial", line));
    return write === undefined && line.problem !== undefined ? undefined : log;
  }

  onProgress("booting again, to learn the writes of the first start");
  const log = await boot();
  if (log === undefined) return;
  const plan = writesIn(log, options.wanted);
  record(nemesisLine("start-writes", { ...plan, ...(!options.sample && { needsAll: true }) }));
  for (const [at, write] of inOrder(plan.writes, options).entries()) {
    if (at > 0 && !hasTime()) return;
    onProgress(`${write.name}: ${at} of ${plan.writes.length} starts done`);
    if (!(await boot(write))) return;
    // A failure gets one chance to recur even after the budget, because it would otherwise leave the run undecided.
    for (let count = 0; count < (hasTime() ? repeatsMax : 1); count++) {
      if (statusOfStart(write.name, boots).status !== "undecided") break;
      onProgress(`${write.name}: the start failed, so a control and another trial follow`);
      if (!((await boot()) && (await boot(write)))) return;
    }
  }
}

function writesIn({ calls, opaque, dropped }: CallLog, wanted: readonly string[]): StartWritesLine {
  const counts = new Map<string, number>();
  const all = new Map<string, StartWrite>();
  for (const { node, caller, callee, name: call, kind, text, failure } of calls) {
    // An aim counts in each replica, and also counts the same statement inside a transaction.
    const key = `${node}:${callee}:${call}`;
    const occurrence = (counts.get(key) ?? 0) + 1;
    counts.set(key, occurrence);
    const name = `start:${caller}:${callee}:${call}${occurrence > 1 ? `#${occurrence}` : ""}`;
    if (kind === "write" && !failure)
      all.set(name, { name, caller, callee, call, occurrence, text });
  }
  const matching = (one: string) =>
    [...all.values()].filter(({ name, caller }) => one === name || one === `start:${caller}`);
  const leftOut = [
    ...opaque
      .filter(({ caller }) => wanted.some((one) => one.split(":")[1] === caller))
      .map((edge) => `${edgeName(edge)} was not read: ${edge.reason}`),
    ...wanted
      .filter((one) => matching(one).length === 0)
      .map((one) => `${one} matches no write before the application was healthy`),
    ...(dropped > 0 ? ["the start made more calls than Whitewater could record"] : []),
  ];
  return { writes: [...new Set(wanted.flatMap(matching))], leftOut };
}

/** New writes go first, and those that earlier runs have tested go last. */
function inOrder(writes: readonly StartWrite[], { seed, tested = [], known = [] }: StartOptions) {
  const rankOf = ({ name }: StartWrite) => tested.indexOf(name) + Number(known.includes(name));
  return createRng(seed)
    .fork("starts")
    .shuffle(writes)
    .sort((a, b) => rankOf(a) - rankOf(b));
}
