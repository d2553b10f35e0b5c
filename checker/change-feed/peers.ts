import { components } from "../transactions/graph/components.ts";
import { GraphBuilder } from "../transactions/graph/graph.ts";
import type { Change, Entry, Feed } from "./feed.ts";
import { type Path, slots } from "./paths.ts";
import { entryText, type Violation, watcherOf } from "./violations.ts";

type Step = readonly [earlier: Entry, later: Entry];

const idOf = ({ change }: Entry): number => (change as Change).id;

/**
 * Without revisions, only the watchers of a change feed show the order of concurrent writes. Finds the changes on whose order
 * they disagree. A path is the events (entries) of one watch and of those that it resumed from, and a lane is the keys whose
 * changes must arrive in one order.
 */
export class Peers {
  readonly #graph: GraphBuilder;
  /** The entries that follow each other in a lane of some path. */
  readonly #steps: Step[] = [];
  readonly #previous: (Entry | undefined)[];

  constructor({ changes, keys }: Feed) {
    this.#graph = new GraphBuilder(changes.length);
    this.#previous = slots(keys.size);
  }

  visit(entry: Entry, { key, write }: Change, { trail }: Path): void {
    const previous = this.#previous[key.lane];
    trail.set(this.#previous, key.lane, entry);
    // The changes of one transaction have no order.
    if (previous === undefined || previous.change?.write === write) return;
    this.#graph.add(idOf(previous), idOf(entry), 1);
    this.#steps.push([previous, entry]);
  }

  finish(): Violation[] {
    const cycles = components(this.#graph.finish(), 1).map((ids) => ({ ids, steps: [] as Step[] }));
    const cycleOf = new Map(
      cycles.flatMap((one) => Array.from(one.ids, (id) => [id, one] as const)),
    );
    for (const step of cycles.length > 0 ? this.#steps : []) {
      const cycle = cycleOf.get(idOf(step[0]));
      if (cycle === cycleOf.get(idOf(step[1]))) cycle?.steps.push(step);
    }
    return cycles.map(({ steps }) => disagreement(steps));
  }
}

/** One path alone has no cycle, so two watches take part in it. */
function disagreement(steps: readonly Step[]): Violation {
  const one = steps[0] as Step;
  const others = steps.filter(([, later]) => later.watch !== one[1].watch);
  const other = others.find(([, later]) => idOf(later) === idOf(one[0])) ?? others[0] ?? one;
  const text = ([earlier, later]: Step): string =>
    `${watcherOf(later.watch)} received ${entryText(later)} after ${entryText(earlier)}`;
  return {
    name: "conflicting-events",
    key: one[1].change?.key,
    reason: `no order of the writes suits all watchers: ${text(one)}, but ${text(other)}`,
    blamed: other[1].poll.call,
    related: [one[1].poll.call, ...one.flatMap(({ change }) => change?.write.call ?? [])],
    entries: [one[1], other[1]],
  };
}
