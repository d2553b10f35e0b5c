// A hold makes a race repeatable: one operation stops just before a write, and the other runs meanwhile.
import type { PlannedPair, TracedCall } from "porcupine-ts";
import type { Schedule } from "porcupine-ts/internal";
import { inParallel, type Routine, sleep } from "../../../nemesis/actor/interpreter.ts";
import type { SeenCall } from "../../interfaces/named-calls.ts";
import type { Clock } from "../../interfaces/node-env.ts";
import type { Action, Conduct, Sent } from "../trials/send-trials.ts";
import type { Group } from "../trials/trial-runner.ts";
import { aimAt, type CallWatch, type LearnedCall, pollMs } from "./call-watch.ts";

const holdsPerOperation = 4;
const shownPerPart = 5;

/** One race for each point at which one of the operations can be held. */
export function* holdsOf(group: Group, watch: CallWatch): Routine<Action[]> {
  const [one, other] = group.pair.operations;
  const learned = [yield* watch.learn(group, 0), yield* watch.learn(group, 1)];
  return learned.slice(0, one === other ? 1 : 2).flatMap((own, slot) => {
    // After this time, the other operation is taken to wait for a lock.
    const limitMs = Math.round(200 + 3 * (learned[1 - slot]?.tookMs ?? 0));
    const calls = (own?.calls ?? []).filter(
      (call) => call.lateMs === 0 && watch.access.mayFail(call),
    );
    return holdPoints(calls).map(({ caller, callee, name: call, occurrence }) => ({
      order: `${slot}${1 - slot}`,
      isControl: false,
      hold: { caller, callee, call, occurrence, limitMs },
    }));
  });
}

/** The durable writes, the first write of each transaction, and the start of each transaction that reads before it writes. */
export function holdPoints(calls: readonly LearnedCall[]): LearnedCall[] {
  const canAim = ({ differsBy = "request" }: LearnedCall) => differsBy === "request";
  const writes = calls
    .filter((call) => isWrite(call) && canAim(call))
    .filter(({ kind }, at, all) => kind === "write" || all[at - 1]?.kind !== "step")
    .slice(0, holdsPerOperation);
  // An ORM may load a list again, and delete what its older copy lacks. At its first write, it has already decided.
  const reloads = writes.flatMap((write) => {
    const earlier = calls
      .slice(0, calls.indexOf(write))
      .filter((one) => one.connection === write.connection);
    const first = earlier[earlier.findLastIndex(({ kind }) => kind !== "read") + 1];
    return write.kind === "step" && first && canAim(first) ? first : [];
  });
  const firstRead = calls.find(({ kind }) => kind === "read");
  return [...writes, ...reloads.filter((one) => one !== firstRead).slice(0, holdsPerOperation)];
}

function isWrite({ kind }: SeenCall): boolean {
  return kind === "write" || kind === "step";
}

/** Undefined unless the schedule has a hold. */
export function holdCall(
  { operations }: PlannedPair,
  { order, hold }: Schedule,
  watch: CallWatch,
  clock: Clock,
): Conduct | undefined {
  const slot = Number(order[0]);
  const call = hold && watch.learnedCall(operations[slot] ?? "", hold);
  if (hold === undefined || call === undefined) return undefined;
  const names = [operations[0], operations[1] + (operations[0] === operations[1] ? "#2" : "")];
  const labels = slot === 0 ? names : names.toReversed();
  const { limitMs } = hold;
  return function* (send, marks) {
    const aim = aimAt(call, "hold-before", marks);
    const sent: Sent[] = [];
    const parts: Parts = { before: [], during: [], after: [] };
    const isHeld = () => parts.before.some(({ hit }) => hit);

    function* collect(part: SeenCall[], isDone: () => unknown): Routine {
      for (let isLast = false; !isLast; ) {
        isLast = Boolean(isDone()) || watch.mustStop();
        if (!isLast) yield* sleep(pollMs);
        const calls = yield* watch.take();
        part.push(...calls.filter((one) => one.caller === aim.caller && !watch.isIdle(one, marks)));
      }
    }

    // Both use one replica, because the proxy of another would hold the second operation too.
    function* operate(at: number): Routine {
      sent[at] = yield* send(at === 0 ? slot : 1 - slot, 0);
    }

    function* release(): Routine {
      const untilNs = clock.now() + limitMs * 1e6;
      yield* collect(parts.during, () => !isHeld() || sent[1] || clock.now() > untilNs);
      parts.hasWaited = sent[1] === undefined;
      yield* watch.setAim(aim, false);
    }

    function* overtake(): Routine {
      yield* collect(parts.before, () => isHeld() || sent[0]);
      yield* inParallel([release(), operate(1)]);
    }

    yield* watch.take();
    yield* watch.setAim(aim, true);
    yield* inParallel([operate(0), overtake()]);
    yield* collect(parts.after, () => true);
    return { sent, ...(isHeld() && { trace: traceOf(parts, labels) }) };
  };
}

/** The calls before, during and after the hold. */
type Parts = Record<"before" | "during" | "after", SeenCall[]> & { hasWaited?: boolean };

function traceOf(
  { before, during, after, hasWaited }: Parts,
  [held = "", other = ""]: readonly string[],
): TracedCall[] {
  const note = `was held until ${other} ${hasWaited ? "made no more progress" : "had finished"}`;
  const writesIn = (part: readonly SeenCall[]) => part.filter(isWrite).slice(0, shownPerPart);
  const hit = before.filter((one) => one.hit);
  // Once both run again, only its connection shows whose call it is.
  const rest = after.filter(({ connection }) => !hasWaited || connection === hit[0]?.connection);
  return [
    ...before
      .filter((one) => !one.hit)
      .slice(-shownPerPart)
      .map(({ text }) => ({ who: held, text })),
    ...(writesIn(during)[0] ? writesIn(during) : during.slice(-shownPerPart)).map(({ text }) => ({
      who: other,
      text,
    })),
    ...hit.map(({ text }) => ({ who: held, text, note })),
    ...writesIn(rest).map(({ text }) => ({ who: held, text })),
  ];
}
