// Finds the objects of one operation by the unique values of its calls, for a system that chooses the ids.
//
// For example, `publish {"title":"v7"}` times out, and the list has `{"id":31,"title":"v7"}`. The call then counts as if it had
// returned 31. The acknowledged calls are the control: they show which field has the value, and a list that lacks one of their
// objects proves no absence.
import { groupBy, type Lookup, type LookupRule, placedLeaves } from "porcupine-ts";
import type { Find } from "../../../cluster/interfaces/custom-operations.ts";
import type { Routine } from "../../../nemesis/actor/interpreter.ts";
import { uniqueValuesIn } from "../unique-values.ts";
import {
  type CalledObject,
  type CalledObjects,
  hasResult,
  type MadeCall,
  requestOf,
} from "./called-objects.ts";
import { evaluate, indexOf } from "./examine-object.ts";
import type { List } from "./read-list.ts";

/** An item with a unique value at one place, such as the first value in `.title`. */
type Mention = { readonly item: unknown; readonly value: string; readonly place: string };

/** One call with all its copies, the one with the most certain effect first. */
type Copies = [MadeCall, ...MadeCall[]];

type Listed = List & {
  readonly calls: readonly Copies[];
  readonly byValue: ReadonlyMap<string, readonly Mention[]>;
  /** The item that an acknowledged call returned. */
  itemOf(call: MadeCall): unknown;
};

export class Search {
  readonly #find: Find;
  readonly #objects: CalledObjects;
  /** By place: the values that acknowledged calls left there. Null if their items also have other values there. */
  readonly #places = new Map<string, Set<string> | null>();
  /** Whether `where` has been true for the item of an acknowledged call. */
  #hasMatched = false;
  #thrown: string | undefined;

  constructor(find: Find, objects: CalledObjects) {
    this.#find = find;
    this.#objects = objects;
  }

  /** Gives the calls the objects that the lists have for them. `read` gets one call of each list. */
  *run(
    calls: readonly MadeCall[],
    read: (calls: MadeCall[]) => Routine<Map<MadeCall, List>>,
    lookupOf: (call: MadeCall) => Lookup | undefined,
  ): Routine<NonNullable<LookupRule["search"]>> {
    const rank = (call: MadeCall) =>
      hasResult(call) ? 0 : call.completion?.type === "fail" ? 2 : 1;
    const ranked = calls.toSorted((a, b) => rank(a) - rank(b));
    const sent = [
      ...groupBy(ranked, (call) => call.invocation.callId ?? call).values(),
    ] as Copies[];
    const groups = [...groupBy(sent, ([call]) => this.#listOf(call)).values()] as [
      Copies,
      ...Copies[],
    ][];
    const responses = yield* read(groups.map(([[call]]) => call));
    const lists = groups.map((group) => this.#index(responses.get(group[0][0]) as List, group));
    this.#thrown = undefined;
    for (const list of lists) this.#learn(list, lookupOf);
    const matches = lists.flatMap((list) => list.calls.map((copies) => this.#match(copies, list)));
    const listed = matches.filter(({ isListed }) => isListed);
    const doubled = listed.filter(({ found }) => found.length > 1).length;
    // The system may derive another object from each one, such as a revision.
    if (!this.#find.matches && doubled > 1 && doubled * 2 > listed.length)
      return {
        absent: [],
        problem: "has several items for most calls. Select a call's own with `where`",
      };
    let missed = this.#whyBlind(calls);
    const absent: number[] = [];
    for (const match of matches) {
      const { copies, found, isListed, isComplete } = match;
      const [call] = copies;
      const isPlaced = this.#objects.setFound(copies, found, match);
      if (!isComplete) continue;
      const rest = copies.slice(found.length > 0 ? 1 : 0).filter((one) => !hasResult(one));
      if (isPlaced) absent.push(...rest.map(indexOf));
      const lookup = hasResult(call) && !isListed && lookupOf(call);
      if (lookup && this.#isUntouched(call, lookup))
        missed = `does not list the object at ${lookup.request}, which exists. Check its pages, its filters and its \`result\``;
    }
    return {
      absent: missed ? [] : absent,
      problem: lists.find((list) => list.problem)?.problem ?? missed,
    };
  }

  #match(copies: Copies, list: Listed) {
    const [call] = copies;
    const items = new Set(this.#itemsOf(call, list));
    return {
      copies,
      found: [...items].map((item) => ({ ...call, result: this.#find.resultOf(call, item) })),
      isListed: hasResult(call) && list.itemOf(call) !== undefined,
      isComplete: !list.problem,
    };
  }

  /** Why it may not recognize an item that is there. */
  #whyBlind(calls: readonly MadeCall[]): string | undefined {
    if (this.#thrown) return `has a \`where\` that ${this.#thrown}`;
    // `try` makes only one call.
    const isLearned =
      this.#hasKnownPlace() || (calls.length === 1 && [...this.#places.values()].some(Boolean));
    if (this.#find.matches ? this.#hasMatched : isLearned) return undefined;
    return "recognized too few objects of acknowledged calls. List their unique values, or check `where`";
  }

  /** If the template throws, it throws again in the request, which reports the error. */
  #listOf(call: MadeCall): string {
    try {
      return this.#find.listOf(call);
    } catch {
      return "";
    }
  }

  /** A later write may rightly change an item, or take it off the list. */
  #isUntouched(call: MadeCall, { calls, holds, isAbsent, request }: Lookup): boolean {
    return (
      calls.length === 1 &&
      holds.length === 1 &&
      !isAbsent &&
      this.#objects.othersOf({ request, calls: [call] }).length === 0
    );
  }

  #index(list: List, calls: [Copies, ...Copies[]]): Listed {
    const [[viewer]] = calls;
    // A result may have more fields than its item, or another type. The request has only the id.
    const idOf = (result: unknown) => requestOf(viewer.eventually, { ...viewer, result });
    const byId = new Map(list.items.map((item) => [idOf(this.#find.resultOf(viewer, item)), item]));
    const byValue = groupBy(list.items.flatMap(mentionsIn), ({ value }) => value);
    const itemOf = (call: MadeCall) => {
      // Ids may count separately under each parent, so the call's own value comes first.
      const mentions = call.uniques.flatMap((value) => byValue.get(value) ?? []);
      const id = idOf(call.result);
      return (
        mentions.find(({ item }) => idOf(this.#find.resultOf(viewer, item)) === id)?.item ??
        byId.get(id)
      );
    };
    return { ...list, calls, byValue, itemOf };
  }

  #learn({ calls, itemOf }: Listed, lookupOf: (call: MadeCall) => Lookup | undefined): void {
    for (const [call] of calls.filter(([one]) => hasResult(one))) {
      const item = itemOf(call);
      if (item === undefined) continue;
      this.#hasMatched ||= this.#fits(call, item);
      const lookup = lookupOf(call);
      const isUntouched = lookup && this.#isUntouched(call, lookup);
      for (const { place, value } of mentionsIn(item)) {
        const known = this.#places.get(place);
        if (known === null) continue;
        if (call.uniques.includes(value))
          this.#places.set(place, (known ?? new Set<string>()).add(value));
        else if (isUntouched) this.#places.set(place, null);
      }
    }
  }

  #hasKnownPlace(): boolean {
    return [...this.#places.keys()].some((place) => this.#isKnown(place));
  }

  /** A single value may be there by chance, as `v1` is in the version of an API. */
  #isKnown(place: string): boolean {
    return (this.#places.get(place)?.size ?? 0) > 1;
  }

  #fits(call: MadeCall, item: unknown): boolean {
    const fits = evaluate(() => Boolean(this.#find.matches?.(call, item)));
    if (typeof fits === "string") this.#thrown = fits;
    return fits === true;
  }

  #itemsOf(call: MadeCall, { items, byValue }: Listed): unknown[] {
    const mentions = call.uniques.flatMap((value) => byValue.get(value) ?? []);
    if (!this.#find.matches)
      return mentions.filter(({ place }) => this.#isKnown(place)).map(({ item }) => item);
    // Trying every item for every call is slow, and needed only if the system stores the value in another form.
    return (this.#hasKnownPlace() ? mentions.map(({ item }) => item) : items).filter((item) =>
      this.#fits(call, item),
    );
  }
}

function mentionsIn(item: unknown): Mention[] {
  return placedLeaves(item).flatMap(({ path, leaf }) =>
    uniqueValuesIn(String(leaf).toLowerCase()).map((value, at) => ({
      item,
      value,
      place: `${path} ${at}`,
    })),
  );
}

/** A list may be stale, or keep the records of cancelled attempts. So two objects are duplicates only if the lookups see both. */
export function findDuplicate(
  { request, calls }: CalledObject,
  lookupAt: (request: string) => Lookup | undefined,
): Pick<Lookup, "duplicateOf" | "mayHaveMoved"> {
  const exists = (at: string): boolean => {
    const { error, isSessionLost, isAbsent, lacksOnlyItems } = lookupAt(at) ?? {};
    return error === undefined && !isSessionLost && isAbsent === lacksOnlyItems;
  };
  const { after = [], mayHaveMoved } = calls.find(({ found }) => found?.after[0])?.found ?? {};
  const duplicateOf = mayHaveMoved ? after[0] : after.find(exists);
  if (duplicateOf === undefined || !exists(request)) return {};
  return { duplicateOf, ...(mayHaveMoved && { mayHaveMoved }) };
}
