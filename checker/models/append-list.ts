import { canonicalJson, isSameJson } from "../base/json.ts";
import { initialElements } from "../contracts/begin-with.ts";
import type { LookAhead, Model } from "../contracts/model.ts";
import type { Operation } from "../history/operation.ts";
import { forms, outcomes } from "../history/operations.ts";
import { fastPath } from "../linearizability/fast-paths/append-list.ts";
import { diagnoseList } from "../reasons/elements.ts";
import { explainWith } from "../reasons/finding.ts";
import { reasonOfPlaces } from "../reasons/list-places.ts";

/**
 * A list as a path from the root of a tree, so that appending costs O(1) and equal lists are the same node. `children` caches
 * earlier appends. From the outside, a node is immutable.
 */
type List = {
  readonly id: number;
  readonly length: number;
  readonly last: unknown;
  readonly parent: List | null;
  readonly children: Map<string, List>;
  /** Shared by the whole tree. */
  readonly ids: { next: number };
};

/**
 * A grow-only list: `append` adds one element at the end, and `read` returns the whole list. A read rejected with `ErrNoKey`
 * saw an empty list. The value null is the empty list.
 */
export const model: Model<List> = {
  name: "append-list",
  summary: "a list: append one element, read the whole list",
  functions: ["append", "read"],
  reads: ["read"],
  blindWrites: ["append"],
  needArgument: ["append"],
  partitionByKey: true,
  malformed: ({ f, outcome, output }) =>
    f !== "read" || outcome !== "ok" || output === null || Array.isArray(output)
      ? undefined
      : `expected a list as the result of a read, got ${JSON.stringify(output)}`,
  readable: ({ functions, f, outcome, output, values }) => {
    const read = functions.indexOf("read");
    return (row) => {
      if (f[row] !== read || outcome[row] !== outcomes.ok) return true;
      const form = output.form[row];
      if (form === forms.none || form === forms.pair) return form === forms.pair;
      const id = output.a[row] ?? 0;
      return form === forms.plain && (id === 0 || Array.isArray(values.value(id)));
    };
  },
  init: () => {
    return { id: 0, length: 0, last: null, parent: null, children: new Map(), ids: { next: 1 } };
  },
  callsTo: (value) => initialElements(value).map((input) => ({ f: "append", input })),
  step: (list, { f, outcome, input, output }) => {
    if (f === "append") return outcome === "refused" ? list : append(list, input);
    if (outcome === "refused") return list.length === 0 ? list : undefined;
    return outcome !== "ok" || isEqual(list, elementsOf(output)) ? list : undefined;
  },
  key: ({ id }) => id,
  isObserver: ({ f, outcome }) => f === "read" || outcome === "refused",
  describeState: (list) => formatElements(toElements(list)),
  describeOperation,
  fastPath,
  lookAhead,
  explain: explainWith(diagnoseList, describeOperation),
  reason: reasonOfPlaces,
};

function append(list: List, element: unknown): List {
  const name = canonicalJson(element);
  const known = list.children.get(name);
  if (known !== undefined) return known;
  const { ids } = list;
  const id = ids.next++;
  const longer = {
    id,
    length: list.length + 1,
    last: element,
    parent: list,
    children: new Map(),
    ids,
  };
  list.children.set(name, longer);
  return longer;
}

function elementsOf(output: unknown): readonly unknown[] {
  return Array.isArray(output) ? output : [];
}

function isEqual(list: List, elements: readonly unknown[]): boolean {
  if (list.length !== elements.length) return false;
  let node: List | null = list;
  for (let i = elements.length - 1; node !== null && i >= 0; i--) {
    if (!isSameJson(node.last, elements[i])) return false;
    node = node.parent;
  }
  return true;
}

function toElements(list: List): string[] {
  const elements: string[] = [];
  for (let node: List | null = list; node !== null && node.length > 0; node = node.parent) {
    elements.push(canonicalJson(node.last));
  }
  return elements.reverse();
}

/** Every intermediate list is a prefix of the longest list read, or extends it. */
function lookAhead(operations: readonly Operation[]): LookAhead<List> {
  const longest = longestRead(operations);
  return {
    // A parent that was not admitted is never stepped from, so the last element decides.
    admits: ({ length, last }) =>
      length === 0 || length > longest.length || isSameJson(last, longest[length - 1]),
    progress: ({ length }) => length,
    // An append after everything that was read affects no operation.
    isWanted: ({ length }) => length <= longest.length,
    neededUntil: () => -Infinity,
    isUnique: () => false,
    isBlind: () => false,
    limit: ({ f, outcome, output }) => {
      if (f === "append") return Infinity;
      if (outcome === "refused") return 0;
      return outcome === "ok" ? elementsOf(output).length : Infinity;
    },
  };
}

function longestRead(operations: readonly Operation[]): readonly unknown[] {
  let longest: readonly unknown[] = [];
  for (const { f, outcome, output } of operations) {
    if (f !== "read" || outcome !== "ok") continue;
    const elements = elementsOf(output);
    if (elements.length > longest.length) longest = elements;
  }
  return longest;
}

function describeOperation({ process, f, outcome, input, output, error }: Operation): string {
  const does = f === "append" ? `append ${JSON.stringify(input)}` : "read";
  const isRead = f === "read" && outcome === "ok";
  const seen = isRead ? formatElements(elementsOf(output).map(canonicalJson)) : outcome;
  return `client ${process}: ${does} -> ${error ?? seen}`;
}

/** Shows at most the last eight elements, because a list may have thousands. */
function formatElements(elements: readonly string[]): string {
  const tail = elements.slice(-8).join(", ");
  return elements.length > 8 ? `[... ${tail}] (${elements.length} elements)` : `[${tail}]`;
}
