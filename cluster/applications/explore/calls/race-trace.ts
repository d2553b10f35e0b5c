import type { PlannedPair, TracedCall } from "porcupine-ts/internal";
import { actorName } from "porcupine-ts/internal";
import type { SeenCall } from "../../../interfaces/named-calls.ts";
import { isCommit, isWrite } from "../plan/conflicts.ts";
import { numbered } from "./profile.ts";

/** One call of a forced order. Until `isOpen` ends, its response is unknown. */
export type RaceCall = {
  readonly slot: number;
  call: SeenCall;
  note?: string;
  isOpen?: boolean;
  readonly isBlocked?: true;
};

/**
 * The calls of both actors for the history. A request may make hundreds, so this keeps only those that can explain a race: one of
 * each write, the last read of each written table before each write, and the call with which an actor's turn ends.
 */
export function raceTrace(all: readonly RaceCall[], pair: PlannedPair): TracedCall[] {
  const calls = all.filter(({ call, note }) => note || call.kind !== "boundary");
  const written = new Set(calls.flatMap(({ call }) => (isWrite(call) ? call.targets : [])));
  const kept = new Map<unknown, RaceCall>();
  let [turn, writeCount] = [0, 0];
  for (const [at, one] of calls.entries()) {
    const { call, slot, note, isBlocked } = one;
    const endsTurn = calls[at + 1]?.slot !== slot;
    const [read] = isWrite(call) ? [] : call.targets;
    if (note || isBlocked || call.failure || endsTurn) kept.set(one, one);
    else if (read === undefined && !kept.has(`${turn} ${call.name}`)) {
      kept.set(`${turn} ${call.name}`, one);
      writeCount += 1;
    } else if (read !== undefined && written.has(read))
      kept.set(`${turn} ${writeCount} ${read}`, one);
    if (endsTurn) turn += 1;
  }
  const shown = new Set(kept.values());
  return calls.filter((one) => shown.has(one)).map((one) => tracedOf(one, all, pair));
}

function tracedOf(one: RaceCall, all: readonly RaceCall[], pair: PlannedPair): TracedCall {
  const { slot, call, note, isOpen, isBlocked } = one;
  const { caller, callee, name, verb, text, statement, location, failure } = call;
  const own = all.slice(0, all.indexOf(one) + 1).filter((other) => other.slot === slot);
  const { occurrence = 1 } = numbered(own.map((other) => other.call)).at(-1) ?? {};
  return {
    who: actorName(pair, slot),
    text,
    ...(note && { note }),
    ...(location && { location }),
    facts: {
      ...{ slot, caller, callee, call: name, occurrence },
      kind: call.kind === "write" || call.kind === "step" ? call.kind : "read",
      verb,
      targets: isCommit(call) ? [] : call.targets,
      ...(call.isEmpty && !isOpen && { isEmpty: true }),
      ...(statement && { statement }),
      ...(failure && { failure: failure.text, failureKind: failure.kind }),
      ...(isBlocked && { isBlocked }),
    },
  };
}
