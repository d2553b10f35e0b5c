import type { Random } from "../random.ts";
import type { Case, Reference } from "../reference.ts";
import { type Call, callsOf, interleave, type Planned } from "./calls.ts";
import { mishap } from "./collections.ts";

export const reference: Reference = {
  generate,
  holds: ({ ops, options }) =>
    ["a", "b"].every((key) => {
      const calls = callsOf(ops).filter((call) => call.key === key);
      if (calls.some(({ f, output }) => f === "drain" && !Array.isArray(output ?? [])))
        return false;
      return canRun(calls, options["delivery"] === "exactly-once", options["order"] === "fifo");
    }),
};

/** What a call does at one moment. A drain has several steps. */
type Step = {
  readonly call: Call;
  readonly does: "put" | "take" | "see-empty" | "grab";
  readonly value?: unknown;
};

/** Messages are their enqueues. `out` were handed out, and `delivered` also reached a client. */
type Broker = {
  readonly ready: readonly Call[];
  readonly out: readonly Call[];
  readonly delivered: readonly Call[];
};

function stepsOf(call: Call, isExact: boolean): Step[] {
  const { f, type, output, error } = call;
  const empty: Step[] = isExact ? [{ call, does: "see-empty" }] : [];
  if (f === "enqueue") return type === "fail" ? [] : [{ call, does: "put" }];
  if (error === "empty") return empty;
  if (type !== "ok")
    return isExact && type === "fail" ? [] : [{ call: { ...call, end: Infinity }, does: "grab" }];
  if (f === "dequeue") return [{ call, does: "take", value: output }];
  return [
    ...(output as unknown[]).map((value) => ({ call, does: "take" as const, value })),
    ...empty,
  ];
}

/** Tries every order of the steps on a broker. */
function canRun(calls: readonly Call[], isExact: boolean, isFifo: boolean): boolean {
  const steps = calls.flatMap((call) => stepsOf(call, isExact));
  const tried = new Set<string>();
  const run = (left: readonly Step[], broker: Broker): boolean => {
    const { ready, out, delivered } = broker;
    if (left.every(({ call }) => call.end === Infinity))
      return isExact || losesNothing(calls, delivered);
    const [order = [], ...sets] = [ready, out, delivered].map((some) =>
      some.map(({ start }) => start),
    );
    const name = [
      left.map((step) => steps.indexOf(step)),
      isFifo ? order : order.sort(),
      ...sets.map((set) => set.sort()),
    ].join(" ");
    if (tried.has(name)) return false;
    tried.add(name);
    const available = isFifo ? ready.slice(0, 1) : ready;
    const handOut = (message: Call): Broker => ({
      ready: ready.filter((other) => other !== message),
      out: isExact ? [] : [...new Set([...out, message])],
      delivered,
    });
    return left.some(({ call, does, value }, i) => {
      if (left.some((other) => other.call.end < call.start)) return false;
      const isInTurn = left[i - 1]?.call !== call || (!isFifo && does === "take");
      if (!isInTurn) return false;
      const rest = left.toSpliced(i, 1);
      if (does === "see-empty") return ready.length === 0 && run(rest, broker);
      if (does === "grab")
        return available.some((one) => run(call.f === "drain" ? left : rest, handOut(one)));
      if (does === "put") {
        return (
          run(rest, { ...broker, ready: [...ready, call] }) ||
          (call.error === "ErrMaybe" && run(rest, broker))
        );
      }
      return [...available, ...out].some(
        (one) =>
          one.input === value && run(rest, { ...handOut(one), delivered: [...delivered, one] }),
      );
    });
  };
  return run(steps, { ready: [], out: [], delivered: [] });
}

function losesNothing(calls: readonly Call[], delivered: readonly Call[]): boolean {
  const sent = calls.filter(({ f, type }) => f === "enqueue" && type !== "fail");
  const isLast = (empty: Call): boolean =>
    sent.every(({ type, start, end }) => (type === "ok" ? end : start) < empty.start) &&
    !calls.some(({ f, type, start }) => f === "dequeue" && type === "ok" && start > empty.end);
  const proofs = calls.filter((call) =>
    call.f === "drain" ? call.type === "ok" : call.error === "empty" && isLast(call),
  );
  const canExcuse = ([message, ...rest]: readonly Call[], takers: readonly Call[]): boolean => {
    if (message === undefined) return true;
    const later = proofs.filter(({ start }) => start > message.end);
    if (later.length === 0) return canExcuse(rest, takers);
    return takers.some(
      ({ f, start }, i) =>
        later.every(({ end }) => start < end) &&
        canExcuse(rest, f === "drain" ? takers : takers.toSpliced(i, 1)),
    );
  };
  return canExcuse(
    sent.filter((call) => call.type === "ok" && !delivered.includes(call)),
    calls.filter(({ f, type }) => f !== "enqueue" && type === "info"),
  );
}

/** A queue that sometimes reorders, repeats, drops or hides a message. */
function generate(random: Random): Case {
  const queues = { a: [] as number[], b: [] as number[] };
  const values = random.pick([2, 3, 1000]);
  const mishaps = random.pick([0.05, 0.3]);
  const count = 4 + random.below(7);
  const take = (queue: number[]): number | undefined => {
    if (random.chance(0.1)) queue.shift();
    if (random.chance(0.1)) return random.pick([undefined, queue[0], queue[1], 0]);
    return random.chance(0.2) ? queue.pop() : queue.shift();
  };
  const work = (f: string, queue: number[], value: number): ReturnType<Planned["complete"]> => {
    if (f === "enqueue") {
      queue.push(value);
      return { type: "ok" };
    }
    if (f === "drain")
      return {
        type: "ok",
        value: random.chance(0.02) ? "x" : [...queue].flatMap(() => take(queue) ?? []),
      };
    const taken = take(queue);
    return taken === undefined ? { type: "fail", error: "empty" } : { type: "ok", value: taken };
  };
  const ops = interleave(random, { count, clients: 1 + random.below(4) }, (number) => {
    const key = random.chance(0.04) ? "b" : "a";
    const isPut = random.chance(number < count / 2 ? 0.75 : 0.2);
    const f = isPut ? "enqueue" : random.chance(0.2) ? "drain" : "dequeue";
    const value = random.below(values);
    const early = random.chance(0.5) ? work(f, queues[key], value) : null;
    const complete = () =>
      random.chance(mishaps) ? mishap(random) : (early ?? work(f, queues[key], value));
    return { f, key, ...(isPut && { value }), complete };
  });
  const delivery = random.pick(["exactly-once", "at-least-once"]);
  return { ops, options: { delivery, order: random.pick(["fifo", "fifo", "any"]) } };
}
