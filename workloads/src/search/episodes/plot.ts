import { traitsOf } from "../../../../nemesis/known-faults.ts";
import type { EpisodeLoad } from "../../../../nemesis/plan/nemesis-spec.ts";
import { type Entry, inject, type Step } from "../../situations/step.ts";
import { isMapping, withoutKeys } from "../../yaml/yaml-source.ts";

/** An episode (a short sequence of faults in a search) as one list of steps, of which the first injects a fault. */
export type Plot = {
  readonly steps: readonly Step[];
  readonly load?: EpisodeLoad | undefined;
  /** Default: a name that lists the faults. */
  readonly situation?: string | undefined;
};

/** The keys that say when a fault happens, and what the system owes meanwhile. */
const keysOfCourse = ["id", "until", "after", "for", "outage", "script"];
const keysOfEntry = ["situation", "optional", "shuffle", "unless"];

/** What a step or an entry injects: the fault and its parameters. */
export function injectionOf(step: Step): Step {
  return withoutKeys(step, [...keysOfCourse, ...keysOfEntry]);
}

export function injectionsIn(steps: readonly Step[]): Step[] {
  return steps.filter(({ fault }) => fault !== undefined);
}

export function idOf({ id, fault }: Step): string {
  return id ?? String(fault);
}

/** The injections that no step heals. */
export function activeIn(steps: readonly Step[]): Step[] {
  return injectionsIn(steps).filter((one) => !steps.some(({ heal }) => heal === idOf(one)));
}

export function plotOf(entry: Entry): Plot {
  const { until, script, outage, situation } = entry;
  const first = inject(injectionOf(entry), outage && { outage });
  const hold: Step =
    until === "failover"
      ? { until: "new leader", ...(script === undefined && { after: "1s..2s" }) }
      : { after: String(entry.for) };
  return { steps: [first, hold, ...(script ?? [])], situation };
}

/** The entry of a sequential schedule. `number` makes its name unique. */
export function entryOf(plot: Plot, number: number): Entry {
  const [first, second = {}, ...others] = plot.steps;
  const { after, ...next } = second;
  const isHold = second.until === undefined && after !== undefined;
  const script = [isHold ? next : second, ...others].filter((one) => Object.keys(one).length > 0);
  return inject(
    { situation: `${number}. ${nameOf(plot)}`, optional: true, ...first },
    { for: isHold ? after : "1ms" },
    plot.load && { load: plot.load },
    script.length > 0 && { script },
  );
}

/** The name of an entry from `entryOf` without its number. */
export function unnumbered(situation: string): string {
  return situation.replace(/^\d+\. /, "");
}

/** Such as `kill leader, then partition isolate follower`. Episodes that differ only in their times, heals and loads share it. */
function nameOf({ steps, situation }: Plot): string {
  return situation ?? injectionsIn(steps).map(wordsOf).join(", then ");
}

function wordsOf(step: Step): string {
  const { fault, shape, kind, nodes, from, signal, order, as, via } = step;
  const target = (selector: unknown): string[] => {
    if (Array.isArray(selector)) return selector.flatMap(target);
    if (!isMapping(selector)) return typeof selector === "string" ? [selector] : [];
    const { role, zone, peers, callers } = selector;
    return [String(role ?? zone ?? (peers ? `peers of ${peers}` : `callers of ${callers}`))];
  };
  const words = [
    traitsOf(fault).onlyRestarts && signal === "SIGTERM" ? "stop" : (shape ?? order ?? fault),
    ...target(kind ?? as),
    ...target(nodes),
  ];
  const others = Object.entries({ from, via }).flatMap(([word, one]) =>
    one ? [word, ...target(one)] : [],
  );
  return [...words, ...others].join(" ");
}
