import type { Case } from "../reference.ts";
import { type Call, callsOf } from "./calls.ts";

/** One way to account for a key's history: the writes behind each read, and behind each condition that was met. */
export type Explanation = {
  readonly origin: Call;
  readonly reads: readonly Call[];
  /** The writes that took effect, without `origin`. */
  readonly writes: readonly Call[];
  readonly shown: ReadonlyMap<Call, readonly Call[]>;
};

type Versioned = { readonly value: unknown; readonly version: number };

export const same = (a: unknown, b: unknown): boolean =>
  typeof a === "object" ? JSON.stringify(a) === JSON.stringify(b) : a === b;
export const isRead = ({ f }: Call): boolean => f === "read" || f === "get";
/** The generator names each key after its data type. */
export const typeOf = ({ ops }: Case): string => ops[0]?.key ?? "";

const empty: Record<string, unknown> = {
  versioned: { value: null, version: 0 },
  string: "",
  list: [],
  set: [],
};

export function firstState(type: string, initial: unknown): unknown {
  if (initial === undefined) return empty[type] ?? null;
  return type === "versioned" ? { value: initial, version: 1 } : initial;
}

/** The state after a write, whatever its condition. */
export function apply(
  state: unknown,
  { f, key, input }: Pick<Call, "f" | "key" | "input">,
): unknown {
  if (f === "origin") return input;
  if (f === "cas") return (input as unknown[])[1];
  if (key === "versioned")
    return { ...(input as Versioned), version: (input as Versioned).version + 1 };
  if (f === "add") return [...new Set([...(state as unknown[]), input])].sort();
  if (f !== "append") return input;
  return key === "list" ? [...(state as unknown[]), input] : `${state}${input}`;
}

export function resultOf({ key = "", output }: Call): unknown {
  return key === "set" && Array.isArray(output)
    ? output.toSorted()
    : (output ?? empty[key] ?? null);
}

export function isConditional({ f, key }: Call): boolean {
  return f === "cas" || (f === "put" && key === "versioned");
}

/** Every sequence of a write and distinct appends or adds that gives a read's result. */
function waysToRead(read: Call, writes: readonly Call[]): Call[][] {
  const early = writes.filter(({ start }) => start < read.end);
  const pieces = early.filter(({ f }) => f === "append" || f === "add");
  const result = resultOf(read);
  const grow = (way: Call[], state: unknown): Call[][] => {
    if (same(state, result)) return [way];
    if (read.key !== "set" && !String(result).startsWith(String(state))) return [];
    return pieces.flatMap((piece) => {
      const next = apply(state, piece);
      const isUseful =
        !way.includes(piece) && !same(next, state) && String(result).includes(String(piece.input));
      return isUseful ? grow([...way, piece], next) : [];
    });
  };
  const ways = early.flatMap((base) =>
    pieces.includes(base) ? [] : grow([base], apply(null, base)),
  );
  if (read.key === "string") return ways;
  // One order of the same elements stands for all, to keep the number of explanations small.
  return [
    ...new Map(ways.map((way) => [String(way.map(({ start }) => start).sort()), way])).values(),
  ];
}

/** Whether some explanation of the history meets `test`. */
export function someExplanation(one: Case, test: (explanation: Explanation) => boolean): boolean {
  const calls = callsOf(one.ops);
  const input = firstState(typeOf(one), one.options["initial"]);
  const origin: Call = {
    ...(calls[0] as Call),
    f: "origin",
    type: "ok",
    input,
    process: -1,
    start: -2,
    end: -1,
    endMs: -Infinity,
  };
  const reads = calls.filter(
    (call) => isRead(call) && (call.type === "ok" || call.error === "ErrNoKey"),
  );
  const tried = calls.filter((call) => !isRead(call) && call.type !== "fail");
  const all = [origin, ...tried];
  const ways = new Map(reads.map((read) => [read, waysToRead(read, all)]));
  for (const write of tried.filter(isConditional)) {
    const meets = (state: unknown): boolean =>
      write.f === "cas"
        ? same(state, (write.input as unknown[])[0])
        : (state as Versioned).version === (write.input as Versioned).version;
    ways.set(
      write,
      all.filter((other) => meets(apply(null, other))).map((other) => [other]),
    );
  }
  const choose = (shown: Explanation["shown"]): boolean => {
    const seen = [...shown.values()].flat();
    const writes = tried.filter((write) => write.type === "ok" || seen.includes(write));
    const next = [...reads, ...writes].find((call) => ways.has(call) && !shown.has(call));
    if (next !== undefined)
      return (ways.get(next) ?? []).some((way) => choose(new Map(shown).set(next, way)));
    const explanation = { origin, reads, writes, shown };
    return isPossible(explanation) && test(explanation);
  };
  return reads.every((read) => ways.get(read)?.length !== 0) && choose(new Map());
}

function isPossible(explanation: Explanation): boolean {
  const { reads, writes } = explanation;
  const versions = writes.flatMap(({ key, input }) =>
    key === "versioned" ? (input as Versioned).version : [],
  );
  return (
    new Set(versions).size === versions.length &&
    [...reads, ...writes].every((call) =>
      behind(explanation, call).every((write) => write !== call && write.start < call.end),
    )
  );
}

/** The writes that an operation shows, directly or through their conditions. */
function behind({ shown }: Explanation, call: Call): Call[] {
  const found = new Set(shown.get(call));
  for (const write of found) for (const source of shown.get(write) ?? []) found.add(source);
  return [...found];
}

/** The operations whose end proves that a write took effect by then, if it ever did. */
export function proofsOf(explanation: Explanation, write: Call): Call[] {
  const proofs = [write];
  for (const [call, way] of explanation.shown)
    if (way.includes(write)) proofs.push(...proofsOf(explanation, call));
  return proofs;
}

/** The writes that an operation's client had made or read before it. */
export function pastOf({ reads, writes, shown }: Explanation, call: Call): Call[] {
  const isEarlier = ({ process, end }: Call): boolean =>
    process === call.process && end < call.start;
  return [
    ...writes.filter(isEarlier),
    ...reads.filter(isEarlier).flatMap((read) => shown.get(read) ?? []),
  ];
}

/** The writes that a write supersedes. */
export function supersededBy(explanation: Explanation, write: Call, order: unknown): Set<Call> {
  const { origin, writes, shown } = explanation;
  const directly = (newer: Call): Call[] => [
    origin,
    ...pastOf(explanation, newer),
    ...(shown.get(newer) ?? []),
    ...writes.filter(
      (older) =>
        order !== "causal" && proofsOf(explanation, older).some(({ end }) => end < newer.start),
    ),
  ];
  const found = new Set(directly(write));
  for (const older of found) for (const oldest of directly(older)) found.add(oldest);
  return found;
}
