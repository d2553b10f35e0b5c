import { countsOf, isSameJson, lagNsMax } from "porcupine-ts/internal";
import type { PairedOperation } from "../../operations/operation.ts";
import { formatKey, formatValue, isRead, plural } from "../../wording/describe.ts";
import { isByPosition } from "../../wording/notation.ts";
import {
  type Diagnosed,
  endOf,
  failureOf,
  fromNode,
  isBefore,
  momentOf,
  onKeyOf,
  outcomeOf,
  type Said,
  who,
} from "../anomaly-analysis.ts";
import { areApart } from "./versions.ts";

// Words the anomalies of lists and sets. The culprit is the read that cannot be ordered, and the rival is the write or read that
// contradicts it. Two operations `areApart` if different nodes of one shard served them.

function listOf({ output }: PairedOperation): readonly unknown[] {
  return Array.isArray(output) ? output : [];
}

/** `client 445's read of k3-4 from n2 at 67.29 s`. */
function readOf(read: PairedOperation, rival?: PairedOperation): string {
  return `${who(read)}'s read of ${formatKey(read.key ?? "the list")}${fromNode(read)} at ${momentOf(read, rival)}`;
}

function writesOf(one: Diagnosed, element: unknown): readonly PairedOperation[] {
  return onKeyOf(one).filter(
    (write) =>
      !isRead(write) && write.call < endOf(one.culprit) && isSameJson(write.input, element),
  );
}

export function repeatedElement(one: Diagnosed, rival: PairedOperation): Said {
  const { culprit } = one;
  const list = listOf(culprit);
  const element = formatValue(rival.input);
  const at = list.flatMap((each, place) => (isSameJson(each, rival.input) ? place + 1 : []));
  const writes = writesOf(one, rival.input);
  const possible = writes.filter(({ outcome }) => outcome !== "fail").length;
  const others = duplicatesIn(one) - 1;
  const more = others < 1 ? "" : ` and ${plural(others, "other duplicate")}`;
  const added = `${rival.f === "add" ? "added" : "appended"} ${more === "" ? "it" : element}`;
  const why =
    writes.length === 1
      ? `${who(rival)} ${added} only once: ${outcomeOf(rival, culprit, "")}`
      : rival.f === "add"
        ? "a set has no duplicates"
        : `at most ${plural(possible, "append")} of ${element} can have taken effect`;
  const count = at.length === 2 ? "twice" : `${at.length} times`;
  return {
    text: `${readOf(culprit, rival)} contains ${element} ${count} (positions ${at.slice(0, 3).join(", ")})${more}, but ${why}`,
  };
}

/** How many elements were read more often than they were written. */
function duplicatesIn(one: Diagnosed): number {
  const written = countsOf(onKeyOf(one).map(({ input }) => JSON.stringify(input)));
  const read = countsOf(listOf(one.culprit).map((element) => JSON.stringify(element)));
  return [...read].filter(([element, count]) => count > (written.get(element) ?? count)).length;
}

export function unwrittenElement(one: Diagnosed): Said {
  const { culprit } = one;
  const element = JSON.parse(one.element);
  const rival = writesOf(one, element).at(-1);
  const claim = `${readOf(culprit, rival)} contains ${formatValue(element)}`;
  if (rival === undefined) {
    const added = onKeyOf(one).some(({ f }) => f === "add") ? "added" : "appended";
    return { text: `${claim}, but no client had ${added} it by then` };
  }
  const text = `${claim}, but ${who(rival)}'s ${rival.f} of it ${failureOf(rival, culprit)}`;
  return { class: "dirty-read", text, rival };
}

/** The element is lost if no later read has it. */
export function missingElement(one: Diagnosed, known: PairedOperation): Said {
  const { culprit, source } = one;
  const element = JSON.parse(one.element);
  const has = (read: PairedOperation) => listOf(read).some((each) => isSameJson(each, element));
  const reads = onKeyOf(one).filter(
    (read) => isRead(read) && (read.outcome === "ok" || read.error === "ErrNoKey"),
  );
  const isLost = !reads.some((read) => read.call > culprit.call && has(read));
  // The acknowledgement of a write matters more to a store's operator than later reads of it.
  const isAcknowledged = isLost && source?.outcome === "ok" && isBefore(source, culprit);
  const rival = isAcknowledged && isRead(known) ? source : known;
  const isOwn = isRead(rival) && one.class === "non-monotonic-read";
  const at = momentOf(rival, culprit);
  const aside = source?.outcome === "info" ? ` (its ${source.f} was never acknowledged)` : "";
  const why = isRead(rival)
    ? `${isOwn ? "the same client" : who(rival)} had already read it${fromNode(rival)} at ${at}${aside}`
    : `its ${rival.f} had been acknowledged to ${who(rival)} at ${at}`;
  const text = `${readOf(culprit, rival)} lacks ${formatValue(element)}, but ${why}`;
  if (!isLost || isOwn) return { text, rival };
  const misses = reads.filter((read) => isBefore(rival, read) && !has(read));
  const lagging = mayLag([rival, ...reads.filter(has)], misses);
  return { class: "lost-write", text, rival, firstMiss: misses[0], mayLag: lagging };
}

/** Whether a node showed the element shortly before the last read that lacks it, and never lacked it afterwards. */
function mayLag(signs: readonly PairedOperation[], misses: readonly PairedOperation[]): boolean {
  const last = misses.at(-1);
  if (last === undefined || isByPosition()) return false;
  return signs.some(
    (sign) =>
      last.call - endOf(sign) < lagNsMax &&
      misses.every((miss) => areApart(sign, miss) || isBefore(miss, sign)),
  );
}

export function twoOrders({ culprit, class: kind }: Diagnosed, rival: PairedOperation): Said {
  const [list, known] = [listOf(culprit), listOf(rival)];
  const place = known.findIndex((element, at) => !isSameJson(element, list[at]));
  const had = isBefore(rival, culprit) ? "had read" : "read";
  return {
    class: areApart(rival, culprit) ? "split-brain" : kind,
    text:
      `${readOf(culprit, rival)} has ${formatValue(list[place])} at position ${place + 1}, but ${who(rival)} ${had} ` +
      `${formatValue(known[place])} there${fromNode(rival)} at ${momentOf(rival, culprit)}`,
  };
}
