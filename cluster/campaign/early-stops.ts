import { cellName, findingsIn, namesIn } from "../../reports/campaign/cells.ts";
import { mayBe } from "../../reports/campaign/findings/name-finding.ts";
import type { CampaignRun as Cell } from "../../workloads/src/reader/expand-matrix.ts";
import type { RunRequest } from "../run/run-request.ts";
import { cellNameOf } from "./campaign-records.ts";
import type { FolderCampaign } from "./fresh-seeds.ts";
import type { CampaignRecord } from "./open-record.ts";

/**
 * Decides which runs the live check may stop: canaries, and the first occurrence of a new finding. If every occurrence stopped
 * its run, one bug would hide all later faults. Remote workers do not know the campaign's findings, so they never stop a run.
 */
export function earlyStops(
  { canaries }: Pick<FolderCampaign, "canaries">,
  record: Pick<CampaignRecord, "result" | "earlierCampaigns">,
): (cell: Cell) => RunRequest["shouldStop"] {
  const seen = record.earlierCampaigns
    .flatMap(({ sightings }) => sightings)
    .flatMap(({ cell, symptoms }) => namesIn(cell, symptoms));
  const isNew = (name: string): boolean => {
    const { runs, notes, baseline } = record.result();
    const found = runs.flatMap((run) =>
      run.stoppedEarly ? liveName(cellName(run)) : findingsIn(run),
    );
    const known = [...seen, ...found, ...Object.keys({ ...notes, ...baseline })];
    return !known.some((finding) => mayBe(name, finding));
  };
  return (cell) => {
    if (canaries.some(({ runs }) => runs.includes(cell))) return () => true;
    const name = liveName(cellNameOf(cell));
    if (!isNew(name)) return undefined;
    return () => {
      // A parallel run may have found it in the meantime, and is not recorded until it ends.
      const isFirst = isNew(name);
      // Later runs then count this finding as known, and continue after it.
      seen.push(name);
      return isFirst;
    };
  };
}

/** Only the final check can tell a stale read from a lost write. This name matches every anomaly in a system's data. */
function liveName(cell: Parameters<typeof namesIn>[0]): string {
  return namesIn(cell, [{ checker: "linearizable", class: "unordered", rule: null }])[0] ?? "";
}
