import { countWhile } from "../../../base/numbers.ts";
import type { Access, Register } from "./register.ts";

/** An operation with several explanations, because values repeat. The likeliest explanation comes first. */
export type Choice = {
  readonly access: Access;
  readonly explanations: () => Iterable<readonly Access[]>;
};

/**
 * Finds the writes that each read or conditional write of a register can have observed (its sources). Stores them in `shown` if
 * there is at most one explanation, and returns the other operations. `spend` counts steps against a limit.
 */
export function findSources(register: Register, spend: (steps: number) => void): Choice[] {
  if (register.type === "string") return findPieces(register, spend);
  const { type, initial, accesses, operations } = register;
  const writes = [initial, ...accesses.filter(({ kind }) => kind !== "read")];
  const writers = Map.groupBy(writes, (one): unknown =>
    type === "versioned" ? one.version : one.value,
  );
  // In the model `kv`, an absent key reads as the empty string.
  if (type !== "versioned" && initial.value === "null" && operations.functions.includes("get")) {
    writers.set('""', [initial, ...(writers.get('""') ?? [])]);
  }
  const choices: Choice[] = [];
  const offer = (access: Access, sources: readonly Access[] = []): void => {
    const count = countWhile(sources.length, (at) => (sources[at]?.call ?? 0) < access.end);
    if (count <= 1) access.shown = sources.slice(0, count);
    else choices.push({ access, explanations: () => likeliestFirst(access, sources, count) });
  };
  if (type !== "versioned") {
    for (const access of accesses) {
      const seen = access.kind === "read" ? access.value : access.condition;
      // On a numbered key, nothing says which put created the version that a condition names.
      if (typeof seen === "string") offer(access, writers.get(seen));
    }
    return choices;
  }
  const reads = accesses.filter(({ kind }) => kind === "read");
  for (const read of reads) {
    offer(
      read,
      writers.get(read.version)?.filter(({ value }) => value === read.value),
    );
  }
  // Only one put may create a version, so a put that certainly did so rules out its rivals.
  const wereRead = new Set(reads.map(({ shown }) => shown?.[0]));
  for (const put of writes.slice(1)) {
    const rivals = writers.get(put.condition);
    const winner = rivals?.find((rival) => rival.isCertain || wereRead.has(rival));
    offer(put, winner === undefined ? rivals : [winner]);
  }
  return choices;
}

const recentCount = 4;

/** Orders the first `count` sources: recent acknowledged writes, then unknown outcomes, then the rest, each newest first. */
function* likeliestFirst(access: Access, sources: readonly Access[], count: number) {
  const recent: Access[] = [];
  for (let at = count - 1; at >= 0 && recent.length < recentCount; at--) {
    const source = sources[at] as Access;
    if (!source.isCertain || source === access) continue;
    if (!access.isCertain && source.call > access.call) continue;
    recent.push(source);
    yield [source];
  }
  const rest = sources.slice(0, count).filter((source) => !recent.includes(source));
  rest.sort((a, b) => Number(a.isCertain) - Number(b.isCertain) || b.call - a.call);
  for (const source of rest) yield [source];
}

/** Explains each string as the initial state or a put, followed by distinct appends. */
function findPieces({ initial, accesses }: Register, spend: (steps: number) => void): Choice[] {
  const {
    read: reads = [],
    write = [],
    append = [],
  } = Object.fromEntries(Map.groupBy(accesses, ({ kind }) => kind));
  const [putsAt, appendsAt] = [matcherOf([initial, ...write]), matcherOf(append.reverse())];

  function* split({ value: text, end }: Access): Generator<Access[]> {
    if (text === null) return;
    const used = new Set<Access>();
    const stack = [{ piece: initial, at: 0, untried: putsAt(text, 0), foundBefore: 0 }];
    let [found, steps] = [0, 0];
    for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
      const piece = top.untried.pop();
      if (piece === undefined) {
        stack.pop();
        used.delete(top.piece);
        // An equal piece would lead into the same dead end.
        const untried = found === top.foundBefore ? (stack.at(-1)?.untried ?? []) : [];
        while (untried.at(-1)?.value === top.piece.value) untried.pop();
      } else if (piece.call < end && !used.has(piece)) {
        // Linear work is free, so that a long history of unique values never runs out of steps.
        if (steps++ > 2 * text.length + 1) spend(1);
        const at = top.at + (piece.value?.length ?? 0);
        used.add(piece);
        stack.push({ piece, at, untried: appendsAt(text, at), foundBefore: found });
        if (at < text.length) continue;
        found++;
        yield [...used];
      }
    }
  }

  return reads.flatMap((access) => {
    const [first = [], second] = split(access);
    if (second !== undefined) return { access, explanations: () => split(access) };
    access.shown = first;
    return [];
  });
}

/** Returns a function that lists the writes whose value occurs at a position of a string. */
function matcherOf(writes: readonly Access[]): (text: string, at: number) => Access[] {
  const byValue = Map.groupBy(writes, ({ value }) => value ?? "");
  const lengths = new Set([...byValue.keys()].map(({ length }) => length).sort((a, b) => a - b));
  return (text, at) => {
    const matches: Access[] = [];
    for (const length of lengths) {
      if (at + length > text.length) break;
      for (const write of byValue.get(text.slice(at, at + length)) ?? []) matches.push(write);
    }
    return matches;
  };
}
