import type { Op } from "../../history/history.ts";
import { Lanes, type Unserved } from "../../history/lanes.ts";
import { askedNs, outagesOf, type Period } from "../../history/outages.ts";
import { majorityIn } from "./excuses.ts";

type Time = Omit<Period, "waits"> & { readonly askedNs: number };

/** Reads a history line by line. */
export type UnservedTimes = {
  push(op: Op): void;
  /** Called once, after the last line. `askedNs` leaves out the phases without requests. */
  end(): readonly Time[];
};

/**
 * Finds the outages of all requests together, however short, in time order. Time without a connected majority is excluded,
 * because no service is owed then. With `longest`, it may leave out those that are shorter than an earlier one, which is much
 * faster.
 */
export function unservedTimes(wanted: "all" | "longest" = "all"): UnservedTimes {
  const lanes = new Lanes(undefined, 0);
  const times: Time[] = [];
  const owed = [{ fromNs: 0, toNs: Infinity }];

  function add(unserved: Unserved): void {
    for (const outage of outagesOf(unserved, lanes)) {
      // The earlier stretches ended before the outage began.
      const from = owed.findLastIndex(({ toNs }) => toNs < outage.fromNs) + 1;
      for (const within of owed.slice(from)) {
        const first = outage.waits.find(({ endNs }) => endNs >= within.fromNs);
        const fromNs = Math.max(outage.fromNs, within.fromNs, first?.request.time ?? Infinity);
        const toNs = Math.min(outage.toNs, within.toNs);
        if (fromNs > toNs) continue;
        const asked = askedNs(outage, { fromNs, toNs });
        times.push({ fromNs, toNs, quiet: outage.quiet, askedNs: asked });
        if (wanted === "longest") lanes.ignoreUpTo(asked);
      }
    }
  }

  return {
    push(op) {
      lanes.push(op);
      lanes.takeEnded().forEach(add);
      const hasMajority = majorityIn(op);
      const open = owed.at(-1)?.toNs === Infinity ? owed.at(-1) : undefined;
      if (hasMajority === false && open) open.toNs = op.time;
      else if (hasMajority && !open) owed.push({ fromNs: op.time, toNs: Infinity });
    },
    end() {
      lanes.unserved.forEach(add);
      return times;
    },
  };
}
