import type { Operations } from "../../../history/operations.ts";
import { describeRow } from "../findings.ts";
import { isReadAt } from "../reads.ts";
import type { Violation } from "./effects.ts";
import { linkWrites, someNewer } from "./precedence.ts";
import type { Access, Register } from "./register.ts";

// `session-guarantees` for registers and strings. An access is a read or a write. Its `shown` has the writes that it observed:
// one write, followed by any appends (the pieces). A write has `knownBy` if it took effect.

export type Guarantee =
  "monotonic-reads" | "read-your-writes" | "monotonic-writes" | "writes-follow-reads";

export type Breach = Violation & { readonly guarantee: Guarantee };

/** `compared` counts the reads and conditions that had to reflect some write, on a key that was read. */
export type SessionEvaluation = { compared: number; readonly breaches: Breach[] };

/** The operation at `row` must reflect what a client did `before` it, or before a write `through` that it shows. */
export type Demand = { readonly row: number; readonly before: number; readonly through: number };

/** Describes an unmet demand. `what` is the thing that was due, and `others` are further rows of evidence. */
export function breachOf(
  operations: Operations,
  { row, before, through }: Demand,
  what: string,
  others: readonly number[] = [],
): Breach {
  const wasRead = isReadAt(operations, before);
  const own = wasRead ? "monotonic-reads" : "read-your-writes";
  const guarantee = through === row ? own : wasRead ? "writes-follow-reads" : "monotonic-writes";
  const expected = (): string => {
    const who = through === row ? "this client" : "the writer of another part of the result";
    const rows = through === row ? [before] : [before, through];
    const earlier = rows.map((one) => describeRow(operations, one)).join(", then ");
    return `${what} ${who} had ${wasRead ? "read" : "written"} before (${guarantee.replaceAll("-", " ")}: ${earlier})`;
  };
  return {
    kind: "broken-session",
    guarantee,
    row,
    related: [before, through, ...others],
    reason:
      through !== row
        ? `a read shows a write that is not preceded by what its client had ${wasRead ? "read" : "written"} before`
        : others.length > 0
          ? "these operations saw the writes to one key in contradictory orders"
          : undefined,
    expected,
  };
}

/** What a client has read or written since it last saw the whole value, newest first. Anything earlier precedes these. */
type Past = { readonly access: Access; readonly rest: Past } | null;

/**
 * Builds one order of a register's writes, read by read. Each write that a read must reflect is part of its result, or
 * precedes the write that its result starts with. A read violates a guarantee if that would close a cycle.
 */
export function sessionsOfRegister(register: Register, isCausal: boolean): SessionEvaluation {
  const { operations, initial, accesses } = register;
  const evaluation: SessionEvaluation = { compared: 0, breaches: [] };
  const order = new WriteOrder(register, isCausal);
  const pastOfAppend = pastsOfAppends(accesses);
  const pasts = new Map<number, Past>();
  for (const access of accesses) {
    const past = pasts.get(access.process) ?? null;
    const before = evaluation.breaches.length;
    if (access.kind === "read" || access.knownBy !== null) evaluate(access, past);
    // A client that was sent back is still owed what it had seen.
    if (evaluation.breaches.length === before) pasts.set(access.process, extended(past, access));
  }
  if (register.type === "numbered") checkNumbers(register, evaluation.breaches);
  return accesses.some(({ kind }) => kind === "read") ? evaluation : { ...evaluation, compared: 0 };

  function evaluate({ row, shown }: Access, ownPast: Past): void {
    const base = shown?.[0];
    if (shown === null || base === undefined) return;
    const pieces = shown.length > 1 ? new Set(shown) : null;
    let isCompared = false;
    const meets = (past: Past, through: number): boolean => {
      for (let at = past; at !== null; at = at.rest) {
        for (const write of at.access.kind === "read" ? (at.access.shown ?? []) : [at.access]) {
          isCompared ||= write !== initial;
          const cycle = pieces?.has(write) ? null : order.add(write, base, [at.access.row, row]);
          if (cycle === null) continue;
          const demand = { row, before: at.access.row, through };
          evaluation.breaches.push(breachOf(operations, demand, "nothing older than what", cycle));
          return false;
        }
      }
      return true;
    };
    if (meets(ownPast, row) && pieces !== null && isInOrder(row, shown)) {
      // A client's last append depends on everything that its earlier appends depend on.
      const lasts = new Map(shown.slice(1).map((append) => [append.process, append]));
      [...lasts.values()].every((append) => meets(pastOfAppend.get(append) ?? null, append.row));
    }
    if (isCompared) evaluation.compared++;
  }

  function isInOrder(row: number, pieces: readonly Access[]): boolean {
    return pieces.slice(1).every((piece, at) => {
      const previous = pieces[at] ?? initial;
      const cycle = order.add(previous, piece, [row]);
      if (cycle === null) return true;
      const [first, second] = [piece, previous].map(({ value }) => JSON.stringify(value));
      const expected = (): string =>
        `${first} before ${second}, which is the order of their writes`;
      const related = [piece.row, previous.row, ...cycle];
      evaluation.breaches.push({
        kind: "broken-session",
        guarantee: "monotonic-writes",
        row,
        related,
        reason: "a read shows writes in an order that other operations rule out",
        expected,
      });
      return false;
    });
  }
}

/** Adds the operations that saw a lower version than their client had seen, whichever puts created those versions. */
function checkNumbers({ operations, witnesses }: Register, breaches: Breach[]): void {
  const reported = new Set(breaches.map(({ row }) => row));
  const highest = new Map<number, Access>();
  for (const access of witnesses) {
    const { row, process, kind, version, condition } = access;
    const seen = kind === "read" ? version : condition;
    if (typeof seen !== "number") continue;
    const earlier = highest.get(process);
    if (earlier === undefined || seen >= earlier.version) highest.set(process, access);
    else if (!reported.has(row)) {
      const demand = { row, before: earlier.row, through: row };
      breaches.push(breachOf(operations, demand, "nothing older than what"));
    }
  }
}

function extended(past: Past, access: Access): Past {
  if (!access.isCertain || (access.kind === "read" && !access.shown?.length)) return past;
  return { access, rest: access.kind === "append" ? past : null };
}

function pastsOfAppends(accesses: readonly Access[]): Map<Access, Past> {
  const [byClient, byAppend] = [new Map<number, Past>(), new Map<Access, Past>()];
  for (const access of accesses) {
    const past = byClient.get(access.process) ?? null;
    if (access.kind === "append") byAppend.set(access, past);
    byClient.set(access.process, extended(past, access));
  }
  return byAppend;
}

/** A partial order of writes, which starts with what supersedes what. */
class WriteOrder {
  readonly #isCausal: boolean;
  /** The rows that forced each added edge, by its older and its newer write. */
  readonly #reasons = new Map<Access, Map<Access, readonly number[]>>();
  /** No write that was called after this position leads to an added edge. */
  #horizon = -1;

  constructor(register: Register, isCausal: boolean) {
    this.#isCausal = isCausal;
    linkWrites(register, isCausal);
  }

  /** Puts `older` before `newer`. If they have the opposite order, returns the rows of the reads that forced it, if any. */
  add(older: Access, newer: Access, reason: readonly number[]): number[] | null {
    if (older === newer || this.#isPlainlyOlder(older, newer)) return null;
    if (this.#isPlainlyOlder(newer, older)) return [];
    const reasons = this.#reasons.get(older) ?? new Map<Access, readonly number[]>();
    if (reasons.has(newer)) return null;
    this.#horizon = Math.max(this.#horizon, older.doneBy);
    if (someNewer([newer], this.#horizon, (write) => write === older))
      return this.#explain(newer, older);
    older.next.push(newer);
    this.#reasons.set(older, reasons.set(newer, reason));
    return null;
  }

  #isPlainlyOlder(a: Access, b: Access): boolean {
    const isTimed = !this.#isCausal || (a.isCertain && a.process === b.process);
    return a.row < 0 || (a.version > 0 && a.version < b.version) || (isTimed && a.doneBy < b.call);
  }

  #explain(from: Access, to: Access): number[] {
    const vias = new Map<Access, Access>();
    someNewer([from], this.#horizon, (write, via) => vias.set(write, via).has(to));
    const rows: number[] = [];
    for (let at = to; at !== from; at = vias.get(at) ?? from) {
      rows.push(...(this.#reasons.get(vias.get(at) ?? from)?.get(at) ?? []));
    }
    return rows;
  }
}
