import { collect } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, Observation, Observations } from "../fault.ts";
import { type Counted, probeCounters } from "./counter-probe.ts";
import { probeStatus } from "./status-probe.ts";

const parts = ["answers", "counts"] as const;
type Part = (typeof parts)[number];

/** A probe for faults that stop nodes in a way that only the driver can identify. It reads statuses and counters. */
export function probeStops(countedOf: (detail: Observation) => Counted): Fault["probe"] {
  return (context, instance, done) => {
    collect<Part, Observation>(
      parts,
      (part, next) => {
        if (part === "answers") probeStatus(context, instance, next);
        else probeCounters(context, instance.targets, countedOf(instance.detail), next);
      },
      (error, [answers, counts]) => done(error, { answers: answers ?? {}, counts: counts ?? {} }),
    );
  };
}

/** Selects the same part from all three observations. */
export function partOf(looks: Observations, part: Part | "pods" | "addresses"): Observations {
  const of = (look: Observation): Observation => (look[part] ?? {}) as Observation;
  return { before: of(looks.before), during: of(looks.during), after: of(looks.after) };
}
