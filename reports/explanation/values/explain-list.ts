import type { PairedOperation } from "../../operations/operation.ts";
import { formatKey, formatValue, isRead, plural } from "../../wording/describe.ts";
import {
  type Case,
  type Explanation,
  endOf,
  failureOf,
  fromNode,
  isBefore,
  momentOf,
  noKey,
  outcomeOf,
  who,
} from "../anomaly-analysis.ts";
import { areApart } from "./versions.ts";

/** The functions that add an element to a list or a set. */
const adds: ReadonlySet<string> = new Set(["append", "add"]);

/** Explains what a read of an append-only list contradicts. */
export function explainList(one: Case): Explanation | null {
  const list = listOf(one.culprit);
  if (list === null) return null;
  // These explanations assume that every element comes from an append, which is false for a register that holds lists.
  const isReplaced = one.lookup.onKey(one.culprit.key ?? noKey).some(({ f }) => f === "write");
  if (isReplaced || one.lookup.hasInitial === true) return null;
  return twice(one, list) ?? unheardOf(one, list) ?? missing(one, list) ?? otherOrder(one, list);
}

function listOf({ output, outcome, f }: PairedOperation): readonly string[] | null {
  if (f !== "read" || outcome !== "ok") return null;
  if (output === null) return [];
  return Array.isArray(output) ? output.map(text) : null;
}

function text(element: unknown): string {
  return JSON.stringify(element) ?? "null";
}

function shown(element: string): string {
  return formatValue(JSON.parse(element));
}

/** `client 445's read of k3-4 from n2 at 67.29 s`. */
function readOf(read: PairedOperation, rival?: PairedOperation): string {
  return `${who(read)}'s read of ${formatKey(read.key ?? "the list")}${fromNode(read)} at ${momentOf(read, rival)}`;
}

function isSet({ culprit, lookup }: Case): boolean {
  return lookup.onKey(culprit.key ?? noKey).some(({ f }) => f === "add");
}

function appendsOf({ culprit, lookup }: Case): readonly PairedOperation[] {
  return lookup
    .onKey(culprit.key ?? noKey)
    .filter(({ f, call }) => adds.has(f) && call < endOf(culprit));
}

function twice(one: Case, list: readonly string[]): Explanation | null {
  const { culprit } = one;
  const places = new Map<string, number[]>();
  for (const [place, element] of list.entries()) {
    places.set(element, [...(places.get(element) ?? []), place + 1]);
  }
  const repeated = [...places].filter(([, at]) => at.length > 1);
  if (repeated.length === 0) return null;
  const appends = appendsOf(one);
  const askedFor = (element: string): readonly PairedOperation[] =>
    appends.filter(({ input }) => text(input) === element);
  const [first, ...others] = repeated.filter(([element, at]) => {
    const asked = askedFor(element).length;
    return asked > 0 && asked < at.length;
  });
  if (first === undefined) return null;
  const [element, at] = first;
  const rival = askedFor(element)[0] as PairedOperation;
  const count = at.length === 2 ? "twice" : `${at.length} times`;
  const isAlone = others.length === 0;
  const more = isAlone ? "" : ` and ${plural(others.length, "other duplicate")}`;
  return {
    class: "duplicate",
    text:
      `${readOf(culprit, rival)} contains ${shown(element)} ${count} (positions ${at.slice(0, 3).join(", ")})${more}, but ` +
      `${who(rival)} ${rival.f === "add" ? "added" : "appended"} ${isAlone ? "it" : shown(element)} only once: ${outcomeOf(rival, culprit, "")}`,
    rival,
  };
}

function unheardOf(one: Case, list: readonly string[]): Explanation | null {
  const { culprit } = one;
  if (one.anomaly.kind !== "phantom" && one.anomaly.kind !== "unordered") return null;
  const appends = appendsOf(one);
  const asked = new Map(appends.map((append) => [text(append.input), append]));
  const possible = new Set(
    appends.filter(({ outcome }) => outcome !== "fail").map(({ input }) => text(input)),
  );
  const element = list.find((each) => !possible.has(each));
  if (element === undefined) return null;
  const rival = asked.get(element) ?? null;
  const why =
    rival === null
      ? `no client had ${isSet(one) ? "added" : "appended"} it by then`
      : `${who(rival)}'s ${rival.f} of it ${failureOf(rival, culprit)}`;
  return {
    class: rival === null ? "phantom" : "dirty-read",
    text: `${readOf(culprit, rival ?? undefined)} contains ${shown(element)}, but ${why}`,
    rival,
  };
}

/** Finds a missing element that was known before the read was called. */
function missing(one: Case, list: readonly string[]): Explanation | null {
  const { culprit, others, lookup } = one;
  const before = others.filter((other) => isBefore(other, culprit) && other.outcome === "ok");
  const rival = before.find((other) => lacking(other, list) !== null);
  const element = rival === undefined ? null : lacking(rival, list);
  if (rival === undefined || element === null) return null;
  const later = lookup
    .onKey(culprit.key ?? noKey)
    .some((read) => read.call > culprit.call && (listOf(read) ?? []).includes(element));
  const source = appendsOf(one).find(({ input }) => text(input) === element);
  if (!later && isRead(rival) && source?.outcome === "ok" && isBefore(source, culprit)) {
    return lost(culprit, source, element);
  }
  const isOwn = isRead(rival) && rival.process === culprit.process;
  if (!isRead(rival))
    return { ...lost(culprit, rival, element), class: later ? "stale-read" : "lost-write" };
  const known = `${isOwn ? "the same client" : who(rival)} had already read it${fromNode(rival)} at ${momentOf(rival, culprit)}`;
  const kind = isOwn ? "non-monotonic-read" : later ? "stale-read" : "lost-write";
  const claim = `${readOf(culprit, rival)} lacks ${shown(element)}`;
  const aside = source?.outcome === "info" ? ` (its ${source.f} was never acknowledged)` : "";
  return { class: kind, text: `${claim}, but ${known}${aside}`, rival };
}

/** The acknowledgement of a write matters more to a store's operator than later reads of it. */
function lost(culprit: PairedOperation, source: PairedOperation, element: string): Explanation {
  return {
    class: "lost-write",
    text:
      `${readOf(culprit, source)} lacks ${shown(element)}, but its ${source.f} had been acknowledged to ` +
      `${who(source)} at ${momentOf(source, culprit)}`,
    rival: source,
  };
}

function lacking(operation: PairedOperation, list: readonly string[]): string | null {
  const known = adds.has(operation.f) ? [text(operation.input)] : (listOf(operation) ?? []);
  const present = new Set(list);
  return known.find((element) => !present.has(element)) ?? null;
}

/** Finds two reads with different elements at the same position. */
function otherOrder(one: Case, list: readonly string[]): Explanation | null {
  if (isSet(one)) return null;
  const { culprit, others } = one;
  for (const rival of others) {
    const known = listOf(rival);
    if (known === null) continue;
    const place = known.findIndex((element, at) => at < list.length && element !== list[at]);
    if (place < 0) continue;
    const had = isBefore(rival, culprit) ? "had read" : "read";
    return {
      class: areApart(rival, culprit) ? "split-brain" : "lost-write",
      text:
        `${readOf(culprit, rival)} has ${shown(list[place] ?? "null")} at position ${place + 1}, but ${who(rival)} ${had} ` +
        `${shown(known[place] ?? "null")} there${fromNode(rival)} at ${momentOf(rival, culprit)}`,
      rival,
    };
  }
  return null;
}
