// Chooses the objects for `last-writes.ts`, which tests at the end of a run whether they still accept writes.
import type { Op } from "porcupine-ts";
import type { Generator } from "./generator.ts";
import type { Target } from "./generators/model-generator.ts";
import { runLines } from "./run-lines.ts";

export type InterruptedWrites = {
  /** Takes each line of the history. */
  push(op: Op): void;
  /** Each object once. The faults take turns, so that one long outage does not use up the limit. */
  targets(): Target[];
};

/** The writes that were in flight when one fault was injected, and those that ended with an unknown outcome during it. */
type Hit = { readonly inFlight: readonly Op[]; readonly lost: Op[] };

const objectsMax = 100;

/**
 * Finds the objects that were being written when a fault hit. A fault takes effect some time after its `inject` line, so the
 * first writes that then end with an unknown outcome come before those that were in flight at that line.
 */
export function followInterruptedWrites({ objectsOf }: Generator): InterruptedWrites {
  const inFlight = new Map<Op["process"], Op>();
  const active = new Map<string, Hit>();
  const hits: Hit[] = [];
  return {
    push(op) {
      const line = runLines.read(op);
      if (line?.f === "inject") {
        const hit = { inFlight: [...inFlight.values()], lost: [] };
        active.set(line.value.id, hit);
        if (hits.push(hit) > objectsMax) hits.shift();
      } else if (line?.f === "healed") active.delete(line.value.id);
      else if (op.type === "invoke" && objectsOf(op).length > 0) inFlight.set(op.process, op);
      else {
        const write = inFlight.get(op.process);
        inFlight.delete(op.process);
        if (write === undefined || op.type !== "info") return;
        for (const { lost } of active.values()) if (lost.length < objectsMax) lost.push(write);
      }
    },
    targets() {
      const ranked = hits.flatMap(({ lost, inFlight }) => [...[...lost, ...inFlight].entries()]);
      const byObject = ranked
        .sort(([rank], [other]) => rank - other)
        .flatMap(([, write]) =>
          objectsOf(write).map((object) => [object, { object, write }] as const),
        );
      return [...new Map(byObject).values()].slice(0, objectsMax);
    },
  };
}
