import { plural } from "../../wording/describe.ts";
import type { CampaignResult } from "../campaign.ts";
import type { CampaignSummary } from "../campaign-summary.ts";
import { namesIn } from "../cells.ts";
import { type CampaignFinding, campaignFindings } from "./campaign-findings.ts";
import { isSeen } from "./findings-over.ts";
import { independentSymptoms, mayBe } from "./name-finding.ts";
import { isKnown } from "./notes.ts";

/** `new` includes regressions. `absent` findings occurred only in earlier campaigns. */
export type FindingLists = Record<"new" | "known" | "absent", readonly CampaignFinding[]>;

export const listTitles = {
  new: "New findings",
  known: "Known findings",
  absent: "No longer seen",
} as const;

/** Sorts the findings into the lists that every summary shows. `earlier` is in time order. */
export function listFindings(
  result: CampaignResult,
  earlier: readonly CampaignSummary[],
): FindingLists {
  const all = campaignFindings(result, earlier);
  const isNew = ({ name, state, nights }: CampaignFinding): boolean =>
    state === "back" || (nights === 1 && !isKnown(name, { ...result.notes, ...result.baseline }));
  const newMain = all.filter((finding) => finding.runsNow > 0 && isNew(finding));
  const standsAlone = ({ name, last: { run } }: CampaignFinding): boolean =>
    namesIn(run.cell, independentSymptoms(run.symptoms)).some((own) => mayBe(own, name)) &&
    !newMain.some(({ beside }) => name in beside);
  const seen = all.filter((one) => isSeen(one) && (one.runs > 0 || standsAlone(one)));
  return {
    new: seen.filter(isNew),
    known: seen.filter((finding) => !isNew(finding)),
    absent: all.filter((finding) => finding.runs > 0 && !isSeen(finding)),
  };
}

export const stateNames = {
  new: "new",
  back: "regression",
  worse: "more frequent",
  known: null,
  missing: "too few runs to rule out",
  gone: "gone",
} as const;

/** `raft-kv, stale read (3 runs, regression)`. The finding's list says whether it is new. */
export function findingTitle({ name, state, runsNow }: CampaignFinding): string {
  const details = [runsNow > 0 && plural(runsNow, "run"), state !== "new" && stateNames[state]];
  return details.some(Boolean) ? `${name} (${details.filter(Boolean).join(", ")})` : name;
}
