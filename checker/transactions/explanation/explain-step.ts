import { type DependencyName, dependencies } from "../graph/graph.ts";
import type { Step } from "../graph/shortest-way.ts";
import type { Roles } from "../history/roles.ts";
import { access, lastSeen, ownerOf, type Transactions } from "../history/transactions.ts";
import { nameOf, readAt, shorten, versionValue } from "./describe-transaction.ts";
import type { Dependency } from "./isolation-anomaly.ts";

// Explains why one transaction depends on another. An access is one read or write. For a list, a read's `value` is its length,
// and `place` is an element's position in the trunk (the longest list read from its key), or -1 if it is not there.

const names = new Map<number, DependencyName>(
  Object.entries(dependencies).map(([name, kind]) => [kind, name as DependencyName]),
);

/** The accesses of one key that create a dependency between two transactions. */
type Meeting = {
  readonly from: number;
  readonly to: number;
  /** The number of elements in between; the nearest pair is the clearest. Infinity if `to`'s append was never read. */
  readonly distance: number;
};

type Ends = Pick<Step, "from" | "to">;

/** One edge of a cycle, with the values that prove it. */
export function explainStep(transactions: Transactions, roles: Roles, step: Step): Dependency {
  const kind = names.get(step.kind) ?? "ww";
  if (kind === "process" || kind === "realtime") return explainTime(transactions, step, kind);
  const meeting = nearest(meetingsOf(transactions, roles, step, kind));
  return explainMeeting(transactions, step, kind, { ...meeting, isShown: true });
}

export function explainTime(
  transactions: Transactions,
  step: Ends,
  kind: "process" | "realtime",
): Dependency {
  const { index, process } = transactions;
  const [first, second] = [nameOf(transactions, step.from), nameOf(transactions, step.to)];
  const reason =
    kind === "process"
      ? `client ${process[step.from]} ran ${first}, then ${second}`
      : `${first} completed before ${second} started`;
  return { from: index[step.from] as number, to: index[step.to] as number, kind, reason };
}

/** `isShown` is false for an order of writes that is assumed or deduced, and not shown by a list. */
export function explainMeeting(
  transactions: Transactions,
  step: Ends,
  kind: "ww" | "wr" | "rw",
  meeting: Pick<Meeting, "from" | "to"> & { readonly isShown: boolean },
): Dependency {
  const { index } = transactions;
  const [first, second] = [nameOf(transactions, step.from), nameOf(transactions, step.to)];
  const ends = { from: index[step.from] as number, to: index[step.to] as number, kind };
  const { key, value } = transactions;
  const own: unknown = JSON.parse(transactions.keyText(key[meeting.from] as number));
  const place = `key ${shorten(own)}`;
  if (kind === "wr") {
    const written = versionValue(transactions, value[meeting.from] as number);
    const seen = shorten(readAt(transactions, meeting.to));
    const reason = `${first} ${wrote(transactions, place, written)}, and ${second} read ${seen}`;
    return { ...ends, key: own, before: written, reason };
  }
  const after = versionValue(transactions, value[meeting.to] as number);
  const shownBy = meeting.isShown ? witnessOf(transactions, meeting.to) : null;
  const before =
    kind === "ww"
      ? versionValue(transactions, value[meeting.from] as number)
      : readAt(transactions, meeting.from);
  const did =
    kind === "ww" ? wrote(transactions, place, before) : `read ${place} = ${shorten(before)}`;
  const verb = transactions.keyKind === "list-append" ? "appended" : "wrote";
  const shown = shownBy === null ? "" : ` (T${shownBy} read both in this order)`;
  const next = `${second} ${verb} ${shorten(after)}`;
  // A read can miss a write that came earlier in real time, so "before" could be false.
  const reason =
    kind === "ww"
      ? `${first} ${did}, before ${next}${shown}`
      : `${first} ${did}, without seeing that ${next}`;
  return { ...ends, key: own, before, after, ...(shownBy !== null && { shownBy }), reason };
}

function wrote({ keyKind }: Transactions, place: string, value: unknown): string {
  return keyKind === "list-append"
    ? `appended ${shorten(value)} to ${place}`
    : `wrote ${place} = ${shorten(value)}`;
}

function nearest(meetings: Iterable<Meeting>): Meeting {
  let best: Meeting | null = null;
  for (const one of meetings) if (best === null || one.distance < best.distance) best = one;
  if (best === null) throw new Error("dependent transactions must share a key");
  return best;
}

function* meetingsOf(
  transactions: Transactions,
  { isExternal, isFinal }: Roles,
  step: Step,
  kind: "ww" | "wr" | "rw",
): Generator<Meeting> {
  const { from, to, kind: kinds, key, value, keyKind, place } = transactions;
  const isList = keyKind === "list-append";
  for (let a = from[step.from] as number; a < (to[step.from] as number); a++) {
    if (kinds[a] !== (kind === "rw" ? access.read : access.write)) continue;
    if (kind === "rw" && isExternal[a] === 0) continue;
    const left = value[a] as number;
    for (let b = from[step.to] as number; b < (to[step.to] as number); b++) {
      if (key[b] !== key[a] || kinds[b] !== (kind === "wr" ? access.read : access.write)) continue;
      const right = value[b] as number;
      if (kind === "wr") {
        if (lastSeen(transactions, b) === left) yield { from: a, to: b, distance: 0 };
        continue;
      }
      if (!isList) {
        const areSeen = isFinal[right] === 1 && (kind === "rw" || isFinal[left] === 1);
        if (left !== right && areSeen) yield { from: a, to: b, distance: 0 };
        continue;
      }
      // For a read, the position of the first element that it did not show.
      const start = kind === "rw" ? left : (place[left] as number) + 1;
      const end = place[right] === -1 ? Infinity : (place[right] as number);
      if (end >= start && start >= (kind === "rw" ? 0 : 1))
        yield { from: a, to: b, distance: end - start };
    }
  }
}

/** The index of the transaction that first read the element appended at `at`; null if none did. */
function witnessOf(transactions: Transactions, at: number): number | null {
  const { place, value, key, trunks, index } = transactions;
  const shown = place[value[at] as number] ?? -1;
  if (shown === -1) return null;
  const reader = trunks[key[at] as number]?.shownBy[shown] as number;
  return index[ownerOf(transactions, reader)] as number;
}
