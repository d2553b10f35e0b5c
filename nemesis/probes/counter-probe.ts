import type { Counters } from "../../cluster/interfaces/counters.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { byName, collect } from "../../cluster/interfaces/utilities/callbacks.ts";
import { linksIn } from "../effect.ts";
import type { Fault, FaultContext, Instance, Observation, Observations } from "../fault.ts";

/** The time between the two counter reads that show whether traffic still reaches a fault. */
const readsApartMs = 100;
/** Zero hits count as "no effect" only if at least this many hits were expected. */
const hitsExpectedMin = 20;

/**
 * The driver counters for the traffic that reached a fault (`met`) and the traffic that it affected (`hit`). `met` defaults to
 * `hit`, for faults that affect everything.
 */
export type Counted = {
  readonly met?: readonly (keyof Counters)[];
  readonly hit: readonly (keyof Counters)[];
};

/** One node's part of an observation, as plain JSON. */
type Count = {
  /** The total from the driver's boot to the end of the probe. */
  readonly met: number;
  readonly hit: number;
  /** The increase of `met` during this probe. */
  readonly meeting: number;
};

const none: Count = { met: 0, hit: 0, meeting: 0 };

/** Reads each node's counters, as evidence for faults that only the driver can see. */
export function probeCounters(
  { control, clock }: Pick<FaultContext, "control" | "clock">,
  nodes: readonly NodeName[],
  { hit, met = hit }: Counted,
  done: (error: Error | null, observation: Observation) => void,
): void {
  // Sum immediately, because the driver may keep updating the object that it returns.
  const read = (node: NodeName, next: (error: Error | null, count: Count) => void): void =>
    control.counters(node, (error, counters) =>
      next(error, { met: sum(counters, met), hit: sum(counters, hit), meeting: 0 }),
    );
  collect<NodeName, Count>(nodes, read, (error, first) => {
    if (error !== null) {
      done(error, {});
      return;
    }
    const readAgain = (): void =>
      collect<NodeName, Count>(nodes, read, (laterError, second) => {
        const counts = byName(nodes, (_, at) => {
          const last = second[at] ?? none;
          return { met: last.met, hit: last.hit, meeting: last.met - (first[at] ?? none).met };
        });
        done(laterError, counts);
      });
    clock.setTimer(readsApartMs, readAgain);
  });
}

function sum(counters: Counters, names: readonly (keyof Counters)[]): number {
  return names.reduce((total, name) => total + (counters[name] ?? 0), 0);
}

/**
 * Returns true if there were hits since the baseline. Returns null if there was too little traffic to decide, that is, fewer
 * than 20 expected hits at this probability (in thousandths).
 */
export function wasHit(looks: Observations, chancePermille: number): boolean | null {
  const { met, hit } = sinceBefore(looks);
  if (hit > 0) return true;
  return met * chancePermille < hitsExpectedMin * 1000 ? null : false;
}

/** Whether the probe succeeded and no traffic reaches the fault any more. */
export function isQuiet(look: Observation): boolean {
  const counts = Object.values(look) as Count[];
  return counts.length > 0 && counts.every(({ meeting }) => meeting === 0);
}

/** Formats the hits since the baseline: `12 of 340`, or `12` if everything was hit. */
export function describeHits(looks: Observations): string {
  const { met, hit } = sinceBefore(looks);
  return met === hit ? String(hit) : `${hit} of ${met}`;
}

/** Sums over the nodes that are in both observations. */
export function sinceBefore({ before, during }: Observations): {
  readonly met: number;
  readonly hit: number;
} {
  let met = 0;
  let hit = 0;
  for (const [node, later] of Object.entries(during) as [string, Count][]) {
    const earlier = before[node] as Count | undefined;
    if (earlier === undefined) continue;
    met += later.met - earlier.met;
    hit += later.hit - earlier.hit;
  }
  return { met, hit };
}

/** The nodes at which an instance is counted: the senders of its links, or otherwise its targets. */
export function countedAt({ effect, targets }: Instance): NodeName[] {
  return [...new Set(linksIn(effect)?.map(({ from }) => from) ?? targets)];
}

/** The `probe` and `judge` methods for faults on traffic. */
export function provenByCounters({
  chancePermille = () => 1000,
  isRare = false,
  evidence,
  ...counted
}: Counted & {
  /** The probability that a message is hit, in thousandths. Default: 1000. */
  readonly chancePermille?: (detail: Observation) => number;
  /** Probing stops at the first hit, so the evidence of a fault that hits rarely has the total after the heal. */
  readonly isRare?: boolean;
  /** Describes the hits in a sentence. */
  readonly evidence: (hits: string) => string;
}): Pick<Fault, "probe" | "judge"> {
  return {
    probe: (context, instance, done) => probeCounters(context, countedAt(instance), counted, done),
    judge: ({ detail }, seen) => ({
      effective: wasHit(seen, chancePermille(detail)),
      healed: isQuiet(seen.after),
      evidence: () =>
        evidence(
          describeHits(isRare ? { ...seen, during: { ...seen.during, ...seen.after } } : seen),
        ),
    }),
  };
}
