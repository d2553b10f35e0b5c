import { median } from "../median.ts";
import { type CampaignRun, outcomeOf } from "./campaign.ts";
import type { RunDigest } from "./files/digest.ts";

/** A metric that is measured in each run and compared between builds and campaigns. */
export type Figure = {
  /** Stored in campaign summaries, so it must not change. `gone` is the longest outage, and `served` is the throughput. */
  readonly id: "p50" | "p99" | "gone" | "served";
  /** Part of `campaign --json`, so it must not change either. */
  readonly name: string;
  /** A human-readable label for the value of one run. */
  readonly label: string;
  readonly unit: "ms" | "/s";
  readonly isMoreBetter: boolean;
  readonly read: (digest: RunDigest) => number | undefined;
};

export const figures: readonly Figure[] = [
  {
    id: "p50",
    name: "latency, median",
    unit: "ms",
    isMoreBetter: false,
    label: "p50 latency",
    read: ({ latencyMs }) => latencyMs?.p50,
  },
  {
    id: "p99",
    name: "latency, 99 %",
    unit: "ms",
    isMoreBetter: false,
    label: "p99 latency",
    read: ({ latencyMs }) => latencyMs?.p99,
  },
  {
    id: "gone",
    name: "longest time without service",
    unit: "ms",
    isMoreBetter: false,
    label: "longest outage",
    read: ({ goneMs }) => goneMs,
  },
  {
    id: "served",
    name: "operations served",
    unit: "/s",
    isMoreBetter: true,
    label: "median throughput",
    read: ({ okPerSecond }) => okPerSecond?.p50,
  },
];

/** Keyed by figure id. Figures that no run had are absent. */
export type Medians = Readonly<Partial<Record<Figure["id"], number>>>;

/** Uses only the runs that completed without a host stall. */
export function mediansOf(runs: readonly CampaignRun[]): Medians {
  const digests = runs.flatMap((run) =>
    wasExecuted(run) && run.digest !== undefined && !run.digest.hasStalled ? run.digest : [],
  );
  return Object.fromEntries(
    figures.flatMap(({ id, read }) => {
      const values = digests.flatMap((digest) => read(digest) ?? []);
      return values.length === 0 ? [] : [[id, median(values)]];
    }),
  );
}

/** Whether the run was not skipped, interrupted or ended by an environment error. */
export function wasExecuted(run: CampaignRun): boolean {
  return !["skipped", "environment"].includes(outcomeOf(run)) && run.interrupted !== true;
}
