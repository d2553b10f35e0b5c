import type { Op } from "../../history/history.ts";
import { Lanes, type Unserved } from "../../history/lanes.ts";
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
  const times: (Stretch & { askedNs: number })[] = [];
  let owed = owedBetween([]);

  function add(unserved: Unserved): void {
    for (const outage of outagesOf(unserved, lanes)) {
      for (const within of owed) {
        const first = outage.waits.find(({ endNs }) => endNs >= within.fromNs);
        const fromNs = Math.max(outage.fromNs, within.fromNs, first?.request.time ?? Infinity);
        const toNs = Math.min(outage.toNs, within.toNs);
        if (fromNs <= toNs)
          times.push({ fromNs, toNs, askedNs: askedNs(outage, { fromNs, toNs }) });
      }
    }
  }

  return {
    push(op) {
      lanes.push(op);
      lanes.takeEnded().forEach(add);
      if (majorityIn(op) === null) return;
      quorumLines.push(op);
      owed = owedBetween(quorumLossesIn(quorumLines));
    },
    end() {
      lanes.unserved.forEach(add);
      return times;
    },
  };
}
