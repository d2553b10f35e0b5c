import { plural } from "../../wording/describe.ts";
import type { CampaignResult } from "../campaign.ts";
import type { CampaignSummary } from "../campaign-summary.ts";
import { namesIn } from "../cells.ts";
import { type CampaignFinding, campaignFindings } from "./campaign-findings.ts";
import { type Finding, isSeen } from "./findings-over.ts";
import { independentSymptoms, mayBe } from "./name-finding.ts";
import { isKnown } from "./notes.ts";

/** `new` includes regressions. `absent` findings occurred only in earlier campaigns. */
export type FindingLists = Record<"new" | "known" | "absent", readonly CampaignFinding[]>;

export const listTitles = {
  new: "New findings",
  known: "Known findings",
  absent: "Not seen in this campaign",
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
  // A finding that was never the main one of a run (`runs` is 0) is listed only if it needs its own entry in a baseline, and if
  // no new finding already lists it as a secondary one (`beside`).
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

const stateNames = {
  new: null,
  back: "regression",
  worse: "more frequent",
  known: null,
  missing: "too few runs to rule out",
  gone: "gone",
} as const;

/** Null if the state needs no remark. A finding's list says whether it is new. */
export function stateName({ state, now }: Finding): string | null {
  return state === "missing" && now.runs === 0 ? "not tested" : stateNames[state];
}

/** `raft-kv, stale read (3 runs, regression)`. */
export function findingTitle(finding: Finding): string {
  const { name, now } = finding;
  const details = [now.seen > 0 && plural(now.seen, "run"), stateName(finding)].filter(Boolean);
  return details[0] ? `${name} (${details.join(", ")})` : name;
}
