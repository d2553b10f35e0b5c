import type { Op } from "../../history/history.ts";
import { Lanes } from "../../history/lanes.ts";
import { askedNs, outagesOf, type Stretch } from "../../history/outages.ts";
import { majorityIn, quorumLossesIn } from "./excuses.ts";
import { owedBetween } from "./owed-stretches.ts";

/** Reads a history line by line. */
export type UnservedTimes = {
  push(op: Op): void;
  /** Called once, after the last line. `askedNs` leaves out the phases without requests. */
  end(): readonly (Stretch & { readonly askedNs: number })[];
};

/** Finds the outages of all requests together, however short, in time order. Time in which no service was owed is excluded. */
export function unservedTimes(): UnservedTimes {
  const lanes = new Lanes(undefined, 0);
  const quorumLines: Op[] = [];
  return {
    push(op) {
      lanes.push(op);
      if (majorityIn(op) !== null) quorumLines.push(op);
    },
    end() {
      const owed = owedBetween(quorumLossesIn(quorumLines));
      const outages = lanes.unserved.flatMap((unserved) => outagesOf(unserved, lanes));
      return outages.flatMap((outage) =>
        owed.flatMap((within) => {
          const first = outage.waits.find(({ endNs }) => endNs >= within.fromNs);
          const fromNs = Math.max(outage.fromNs, within.fromNs, first?.request.time ?? Infinity);
          const toNs = Math.min(outage.toNs, within.toNs);
          return fromNs > toNs ? [] : { fromNs, toNs, askedNs: askedNs(outage, { fromNs, toNs }) };
        }),
      );
    },
  };
}
