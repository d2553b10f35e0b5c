import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Fault, Instance, Observation } from "../../fault.ts";
import {
  type Counted,
  describeHits,
  isQuiet,
  probeCounters,
  wasHit,
} from "../../probes/counter-probe.ts";

/**
 * The `probe` and `judge` methods for counted faults that hit rarely. Probing stops at the first hit, so the evidence reports
 * the total after the heal.
 */
export function provenByTotals({
  nodes,
  chancePermille = () => 1000,
  evidence,
  ...counted
}: Counted & {
  /** The nodes at which the hits are counted. */
  readonly nodes: (instance: Instance) => readonly NodeName[];
  readonly chancePermille?: (detail: Observation) => number;
  readonly evidence: (hits: string) => string;
}): Pick<Fault, "probe" | "judge"> {
  return {
    probe: (context, instance, done) => probeCounters(context, nodes(instance), counted, done),
    judge: ({ detail }, looks) => ({
      effective: wasHit(looks, chancePermille(detail)),
      healed: isQuiet(looks.after),
      evidence: () =>
        evidence(describeHits({ ...looks, during: { ...looks.during, ...looks.after } })),
    }),
  };
}
