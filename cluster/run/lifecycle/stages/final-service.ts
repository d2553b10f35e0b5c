import { clientNotReady, isServed } from "porcupine-ts/internal";
import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { nemesisLine } from "../../../../workloads/src/clients/recorder.ts";
import type { EndOfRun } from "../../../../workloads/src/clients/run-lines.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import { failedRestarts } from "../../verdict/checks/failed-restarts.ts";
import { pollMs, watchCatchUp } from "./pending-work.ts";
import type { StagesOptions } from "./stages-options.ts";

// The waits after the last heal, which decide whether the system serves requests again within `timeouts.recovery`. `heldWrites`
// means that writes were held back while the replicas were compared, so that the run could not test them in time.

export type Service = Pick<EndOfRun, "isServing" | "unwritten" | "heldWrites">;

/** Writes would repair what the last fault left. Returns the outcome if the final reads must come before any write. */
export function* holdWrites(options: StagesOptions): Routine<Service | undefined> {
  if (!(yield* untilReadable(options))) return { isServing: false, heldWrites: true };
  return (yield* staysDiverged(options)) ? { isServing: null, heldWrites: true } : undefined;
}

/** Continues the load until the system, and each shard whose writes were failing, has served a write. */
export function untilServed(
  options: StagesOptions,
  healedAt: number,
  done: (service: Service) => void,
): void {
  const { actors, clock, isOver } = options;
  const { interpreter, nemesis, outages, recoveryMs } = actors;
  const heldMs = Math.round((clock.now() - healedAt) / 1e6);
  const deadline = new Deadline(clock, recoveryMs, healedAt);
  const needsMoreTime = deadline.allowedMs() - heldMs < reconnectMs(options);

  function awaitShards(): void {
    const waiting = outages.unwrittenSince(healedAt);
    const failedAfter = (ms: number) => waiting.find(({ toNs }) => toNs >= healedAt + ms * 1e6);
    const stuck = failedAfter(deadline.allowedMs());
    // A rarely used shard may have recovered unnoticed, so its first request after the limit decides.
    const limitMs = deadline.allowedMs() * (failedAfter(recoveryMs / 2) ? 1.5 : 1);
    const withinMs = limitMs - (clock.now() - healedAt) / 1e6;
    if (stuck === undefined && waiting.length > 0 && withinMs > 0 && !isOver())
      interpreter.runUntilServed({ sinceNs: clock.now() + 1, withinMs }, awaitShards);
    else if (stuck === undefined) done({ isServing: true });
    else
      done({
        isServing: false,
        unwritten: { shard: stuck.shard, last: stuck.last?.request.index },
      });
  }
  // The wait for the replicas counts. If it left too little time, a late write neither meets the limit nor misses it.
  const withinMs = needsMoreTime ? reconnectMs(options) : deadline.allowedMs() - heldMs;
  interpreter.runUntilServed({ sinceNs: nemesis.healedNs(), withinMs }, (isServing) => {
    const isLate = needsMoreTime && interpreter.servedNs() > healedAt + deadline.allowedMs() * 1e6;
    if (isServing && !isLate) awaitShards();
    else done({ isServing, ...(isServing && { heldWrites: true }) });
  });
}

/** The system can serve requests although one of its members never does again. */
export function* awaitMembers(options: StagesOptions): Routine {
  const { actors, clock, terms, isOver } = options;
  const { interpreter, nemesis, recorder, recoveryMs: withinMs } = actors;
  const records = nemesis.records();
  const lost = [
    ...records.flatMap(({ effect: { retired = [], damaged = [] } }) => [...retired, ...damaged]),
    ...failedRestarts({ records, exits: [] }).map(({ node }) => node),
  ];
  // An entry node may depend on a lost node of another role.
  const lacksBackend = lost.some(
    (node) => terms.topology.roles && !terms.topology.entry?.includes(node),
  );
  if (nemesis.roster?.isChanging || lacksBackend) return;
  const deadline = new Deadline(clock, withinMs);
  const isAwaited = (node: NodeName) =>
    !isOver() && !lost.includes(node) && !options.isGone?.(node);
  const all = yield* interpreter.awaitMembers(deadline, isAwaited);
  const unserved = all.filter((one) => !one.isServed);
  // If no node serves reads, the final reads show that.
  if (unserved.length === all.length) return;
  const isUnsent = unserved.some(({ error }) => error === clientNotReady);
  const excuse = isUnsent ? "the client program did not start in time" : deadline.excuse();
  recorder.record(nemesisLine("recovered", { withinMs, unserved, excuse, isOfReads: true }));
}

/** The part of the recovery limit that the clients need, after their writes were held back. */
function reconnectMs({ actors, workload }: StagesOptions): number {
  return Math.min(actors.recoveryMs / 2, 3 * workload.timeoutMs);
}

/**
 * After a final crash, waits until every replica serves a read, because the others are not compared.
 * Returns false if no replica served one within the recovery limit.
 */
function* untilReadable(options: StagesOptions): Routine<boolean> {
  const { clock, isOver } = options;
  const { replicas, nemesis, recoveryMs } = options.actors;
  if (!replicas || !nemesis.records().at(-1)?.effect.down) return true;
  const [read] = replicas.reads();
  if (read === undefined) return true;
  const startNs = clock.now();
  const clients = [...replicas.open()];
  const silent = new Set(clients);
  const standbys = replicas.standbys();
  // A standby must not use up the time of the writes, even if its last read and the comparison both time out.
  const shortMs = recoveryMs - reconnectMs(options) - options.workload.timeoutMs;
  const withinMs = (): number =>
    clients.every((client, at) => standbys[at] || !silent.has(client)) ? shortMs : recoveryMs;
  while (silent.size > 0 && !new Deadline(clock, withinMs(), startNs).isDue() && !isOver()) {
    let open = silent.size;
    for (const client of [...silent])
      client.invoke(read, (completion) => {
        if (isServed(completion)) silent.delete(client);
        open -= 1;
      });
    do yield* sleep(pollMs);
    while (open > 0);
  }
  for (const client of clients) client.close();
  return silent.size < clients.length;
}

/** Whether the replicas still differ after the recovery limit without any client's write, and no longer change. */
function* staysDiverged(options: StagesOptions): Routine<boolean> {
  const { clock, isOver } = options;
  const deadline = new Deadline(clock, options.actors.recoveryMs);
  for (;;) {
    const { end, of } = yield* watchCatchUp(options);
    if (end === "done" || of !== "replicas" || isOver()) return false;
    if (deadline.isDue()) return end === "idle";
  }
}
