// Finds the objects of one operation by the unique values of its calls, for a system that chooses the ids.
//
// For example, `publish {"title":"v7"}` times out, and the list has `{"id":31,"title":"v7"}`. The call then counts as if it had
// returned 31. The acknowledged calls are the control: they show which field has the value, and a list that lacks one of their
// objects proves no absence.
import { type Lookup, type LookupRule, objectExists } from "porcupine-ts/internal";
import type { Find } from "../../../../cluster/interfaces/custom-operations.ts";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import {
  type CalledObject,
  type CalledObjects,
  hasResult,
  type MadeCall,
  nameOf,
  requestOf,
} from "./called-objects.ts";
import { evaluate, indexOf } from "./examine-object.ts";
import type { List } from "./read-list.ts";
import { type Mention, mentionsIn, ValuePlaces } from "./value-places.ts";

/** One call with all its copies, the one with the most certain effect first. */
type Copies = [MadeCall, ...MadeCall[]];

type Listed = List & {
  readonly calls: readonly Copies[];
  readonly byValue: ReadonlyMap<string, readonly Mention[]>;
  /** The items that `where` has not given to the call that returned them. */
  readonly unclaimed: readonly unknown[];
  /** The item that an acknowledged call returned. */
  itemOf(call: MadeCall): unknown;
};

/** What a list has for one call. `similar` is its value, if that is also in an item that may not be its own. */
type Match = {
  readonly copies: Copies;
  readonly found: readonly MadeCall[];
  readonly similar: string | undefined;
  readonly isListed: boolean;
  readonly isComplete: boolean;
};

export class Search {
  readonly #find: Find;
  readonly #objects: CalledObjects;
  readonly #places = new ValuePlaces();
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
      ...Map.groupBy(ranked, (call) => call.invocation.callId ?? call).values(),
    ] as Copies[];
    const groups = [...Map.groupBy(sent, ([call]) => this.#listOf(call)).values()] as [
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
        problem: "has several items for most operations. Select an operation's own with `where`",
      };
    // A later write may rightly take an object off the list, unless others in that state are on it.
    const stateOf = ({ copies: [call] }: Match) => this.#stateOf(call, lookupOf(call));
    const states = new Set([calls[0]?.f, ...listed.flatMap((one) => stateOf(one) ?? [])]);
    const unlisted = matches.find(
      (one) => one.isComplete && !one.isListed && states.has(stateOf(one)),
    );
    const missed = unlisted
      ? `does not list the object at ${nameOf(unlisted.copies[0])}, which exists. Check its pages, its filters and its \`result\``
      : this.#whyBlind(calls);
    const absent: number[] = [];
    for (const match of matches) {
      const { copies, found, similar, isComplete } = match;
      const isPlaced = this.#objects.setFound(copies, found, match);
      const rest = copies.slice(found.length > 0 ? 1 : 0).filter((one) => !hasResult(one));
      if (isPlaced && isComplete && !similar && !missed) absent.push(...rest.map(indexOf));
    }
    const { similar } = matches.find((one) => one.similar) ?? {};
    const unsure =
      similar &&
      `lists an item that has ${similar} within other text. Say with \`where\` whether it belongs to that operation`;
    return { absent, problem: lists.find((list) => list.problem)?.problem ?? missed ?? unsure };
  }

  #match(copies: Copies, { byValue, itemOf, unclaimed, problem }: Listed): Match {
    const [call] = copies;
    const own = hasResult(call) ? itemOf(call) : undefined;
    const mentions = call.uniques.flatMap((value) => byValue.get(value) ?? []);
    const judged = (as: string) =>
      mentions.filter((one) => !this.#find.matches && this.#places.judge(one) === as);
    // Trying other items is slow, and needed only if the system stores the value in another form.
    const candidates = this.#places.hasAny() ? mentions.map(({ item }) => item) : unclaimed;
    const items = new Set(
      this.#find.matches
        ? candidates.filter((item) => this.#fits(call, item))
        : judged("own").map(({ item }) => item),
    );
    return {
      copies,
      found: [...items].map((item) => ({ ...call, result: this.#find.resultOf(call, item) })),
      similar: judged("similar").find(({ item }) => !items.has(item))?.value,
      isListed: own !== undefined,
      isComplete: !problem,
    };
  }

  /** Why it may not recognize an item that is there. */
  #whyBlind(calls: readonly MadeCall[]): string | undefined {
    if (this.#thrown) return `has a \`where\` that ${this.#thrown}`;
    // `try` makes only one call.
    if (this.#find.matches ? this.#hasMatched : this.#places.hasAny(Math.min(calls.length, 2)))
      return undefined;
    return "recognized too few objects of acknowledged operations. List their unique values, or check `where`";
  }

  /** If the template throws, it throws again in the request, which reports the error. */
  #listOf(call: MadeCall): string {
    try {
      return this.#find.listOf(call);
    } catch {
      return "";
    }
  }

  /** Names the operations that the call's object shows. Undefined if it shows none, or does not exist. */
  #stateOf(call: MadeCall, lookup: Lookup | undefined): string | undefined {
    const object =
      hasResult(call) &&
      lookup &&
      objectExists(lookup) &&
      this.#objects.byRequest.get(lookup.request);
    if (!object || lookup.holds.length === 0) return undefined;
    const shown = object.calls
      .filter((one) => lookup.holds.includes(indexOf(one)))
      .map(({ f }) => f);
    return (
      [...new Set(shown)].sort() + (this.#objects.othersOf(object).length > 0 ? " and others" : "")
    );
  }

  #index(list: List, calls: [Copies, ...Copies[]]): Listed {
    const [[viewer]] = calls;
    // A result may have more fields than its item, or another type. The request has only the id.
    const idOf = (result: unknown) => requestOf(viewer.eventually, { ...viewer, result });
    const byId = new Map(list.items.map((item) => [idOf(this.#find.resultOf(viewer, item)), item]));
    const byValue = Map.groupBy(list.items.flatMap(mentionsIn), ({ value }) => value);
    const itemOf = (call: MadeCall) => {
      // Ids may count separately under each parent, so the call's own value comes first.
      const mentions = call.uniques.flatMap((value) => byValue.get(value) ?? []);
      const id = idOf(call.result);
      return (
        mentions.find(({ item }) => idOf(this.#find.resultOf(viewer, item)) === id)?.item ??
        byId.get(id)
      );
    };
    const claimed = new Set(
      calls.map(([call]) => hasResult(call) && this.#fits(call, itemOf(call)) && itemOf(call)),
    );
    return {
      ...list,
      calls,
      byValue,
      itemOf,
      unclaimed: list.items.filter((item) => !claimed.has(item)),
    };
  }

  #learn({ calls, itemOf }: Listed, lookupOf: (call: MadeCall) => Lookup | undefined): void {
    for (const [call] of calls.filter(([one]) => hasResult(one))) {
      const item = itemOf(call);
      if (item === undefined) continue;
      this.#hasMatched ||= this.#fits(call, item);
      const lookup = lookupOf(call);
      const isUntouched = lookup?.calls.length === 1 && this.#stateOf(call, lookup) === call.f;
      this.#places.learn(item, call.uniques, isUntouched);
    }
  }

  #fits(call: MadeCall, item: unknown): boolean {
    const fits = evaluate(() => Boolean(this.#find.matches?.(call, item)));
    if (typeof fits === "string") this.#thrown = fits;
    return fits === true;
  }
}

/** A list may be stale, or keep the records of cancelled attempts. So two objects are duplicates only if the lookups see both. */
export function findDuplicate(
  { request, calls }: CalledObject,
  lookupAt: (request: string) => Lookup | undefined,
): Pick<Lookup, "duplicateOf" | "mayHaveMoved"> {
  const existsAt = (at: string): boolean => objectExists(lookupAt(at) ?? {});
  const { after = [], mayHaveMoved } = calls.find(({ found }) => found?.after[0])?.found ?? {};
  const duplicateOf = mayHaveMoved ? after[0] : after.find(existsAt);
  if (duplicateOf === undefined || !existsAt(request)) return {};
  return { duplicateOf, ...(mayHaveMoved && { mayHaveMoved }) };
}
