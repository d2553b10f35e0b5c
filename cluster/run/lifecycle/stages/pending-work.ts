import { isServed } from "porcupine-ts/internal";
import { type Routine, resultOf, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { countMissing } from "../../../../workloads/src/clients/application/effects.ts";
import type { Round } from "../../../../workloads/src/clients/application/lookups.ts";
import { stateOf } from "../../../../workloads/src/clients/replica-progress.ts";
import { runAll } from "../../../applications/stages/drain.ts";
import type { Client } from "../../../interfaces/system.ts";
import { collect } from "../../../interfaces/utilities/callbacks.ts";
import { holds } from "../../verdict/checks/check-commands.ts";
import type { StagesOptions } from "./stages-options.ts";

/** How a system worked off its backlog after the clients had stopped. */
export type CatchUp = {
  /** How long the backlog was seen to change. */
  readonly ms: number;
  /** How often it changed. */
  readonly steps: number;
  /** `idle`: the rest stopped changing. `late`: it was still changing at the limit. */
  readonly end: "done" | "idle" | "late";
  /** Who was behind. */
  readonly of: "workers" | "replicas";
};

export const pollMs = 100;
const idleMs = 2000;
const limitMs = 6000;

/** Watches the jobs that are not done, and the keys on which replicas differ. The clients must be idle. */
export function* watchCatchUp(options: StagesOptions): Routine<CatchUp> {
  const { clock, isOver } = options;
  const startNs = clock.now();
  const seen = new Set<string>();
  let of: CatchUp["of"] = "workers";
  let [ms, previousMs] = [0, 0];
  for (;;) {
    const nowMs = (clock.now() - startNs) / 1e6;
    const jobs = yield* pendingJobs(options);
    const keys = yield* differingKeys(options);
    if (keys.length > 0) of = "replicas";
    const state = JSON.stringify([jobs, keys]);
    // Only the previous poll certainly came before the change. A state that returns is no progress.
    if (!seen.has(state)) ms = previousMs;
    seen.add(state);
    const result = { ms, steps: seen.size - 1, of };
    if (jobs.length + keys.length === 0) return { ...result, end: "done" };
    if (previousMs - ms >= idleMs || isOver()) return { ...result, end: "idle" };
    if (ms >= limitMs) return { ...result, end: "late" };
    previousMs = nowMs;
    yield* sleep(pollMs);
  }
}

/** A command that fails shows no backlog. The warm-up reports it. */
function* pendingJobs(options: StagesOptions): Routine<unknown[]> {
  const { lookups, effects } = options.actors;
  const records = yield* runAll(options, options.system.commandChecks?.drained ?? []);
  const outputs = records.flatMap((one) => (holds(one) ? [] : (one.output ?? [])));
  const missing = countMissing(effects && (yield* effects.read()));
  if (missing > 0) outputs.push(String(missing));
  if (lookups === undefined) return outputs;
  const round = yield* resultOf<Round>((done) => lookups.poll({ all: false }, done));
  return round.unsettled === 0 ? outputs : [...outputs, round.unsettled, round.advances];
}

/** A node whose read fails, such as a standby, is not asked for further keys. */
function* differingKeys({ actors: { replicas } }: StagesOptions): Routine<string[][]> {
  const clients = replicas?.open() ?? [];
  const differing: string[][] = [];
  let serving = clients;
  for (const read of replicas?.reads() ?? []) {
    if (serving.length < 2) break;
    const states = yield* resultOf<readonly (string | null)[]>((done) =>
      collect<Client, string | null>(
        serving,
        (client, next) =>
          client.invoke(read, (end) => next(null, isServed(end) ? stateOf(end.value) : null)),
        (_error, all) => done(all),
      ),
    );
    serving = serving.filter((_, at) => states[at] !== null);
    const served = states.filter((state) => state !== null);
    if (new Set(served).size > 1) differing.push(served);
  }
  for (const client of clients) client.close();
  return differing;
}
