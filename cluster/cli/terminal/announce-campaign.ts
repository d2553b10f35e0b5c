import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { compareBuilds } from "../../../reports/campaign/builds/compare-builds.ts";
import { buildsInWords } from "../../../reports/campaign/builds/comparison-in-words.ts";
import {
  type CampaignResult,
  campaignVerdict,
  vacuousRuns,
} from "../../../reports/campaign/campaign.ts";
import { cellName, findingsIn } from "../../../reports/campaign/cells.ts";
import { countRuns, countsInWords } from "../../../reports/campaign/count-runs.ts";
import { runTitle } from "../../../reports/campaign/evidence-gaps.ts";
import { campaignFindings } from "../../../reports/campaign/findings/campaign-findings.ts";
import { mayBe } from "../../../reports/campaign/findings/name-finding.ts";
import { isKnown, type NotedFinding } from "../../../reports/campaign/findings/notes.ts";
import type { Night } from "../../../reports/campaign/night.ts";
import { nightNews } from "../../../reports/campaign/night-news.ts";
import { formatCampaignMarkdown } from "../../../reports/exports/campaign-markdown.ts";
import { suiteOfCampaign } from "../../../reports/exports/suite.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { tellGitHub } from "./github.ts";
import { type Output, visiblePath } from "./output.ts";

const findingsShownMax = 20;
const vacuousShownMax = 10;

/** Treats runs that show only known findings as valid. */
export function withoutKnown(result: CampaignResult): CampaignResult {
  return {
    ...result,
    runs: result.runs.map((run) =>
      isKnown(findingsIn(run)[0], result.baseline) ? { ...run, verdict: "valid" } : run,
    ),
  };
}

export type ToldCampaign = {
  readonly result: CampaignResult;
  readonly earlier: readonly Night[];
  /** Set if `--resume` started no run: it rebuilt reports, or it had nothing to do. */
  readonly nothingRan?: "rebuilt" | "finished";
};

/** Prints a campaign's verdict, its findings with their reproduce commands, and the path of its report. */
export function announceCampaign(output: Output, folder: string, told: ToldCampaign): void {
  const { result, earlier, nothingRan } = told;
  const stored = campaignVerdict(result);
  // An old pass says nothing about the system today.
  const verdict = nothingRan === "finished" && stored === "valid" ? "vacuous" : stored;
  const written = (file: string): string | null =>
    existsSync(join(folder, file)) ? relative(".", join(folder, file)) : null;
  const news = nightNews(result, earlier).map(({ text }) => text);
  const suite = suiteOfCampaign(result);
  const all = campaignFindings(result, earlier);
  const named = all.filter(({ runsNow }) => runsNow > 0);
  const findings = suite.cases.flatMap((one) => {
    const { group, name, outcome, message, properties, report } = one;
    if (outcome !== "invalid") return [];
    const { finding: own = "", isKnown: isInBaseline = false } = one;
    const finding = named.find((other) => mayBe(own, other.name));
    const page = report === null ? null : written(report);
    return {
      run: `${group}, ${name}`,
      ...{ finding: finding?.name ?? own, state: finding?.state ?? "known" },
      isInBaseline,
      ...{ sentence: message, repeat: properties["repeat"], report: page },
    };
  });
  const [index, junit] = [written("index.html"), written("junit.xml")];
  const counts = `${nothingRan ? nothingRanInWords[nothingRan] : ""}${countsInWords(result)}`;
  output.verdict(verdict, news.length === 0 ? counts : `${counts}. ${news.join(" ")}`);
  for (const finding of named.slice(0, findingsShownMax)) {
    output.say(`  ${inWords(finding)}`);
    const example = findings.find((one) => one.finding === finding.name);
    if (example === undefined) continue;
    output.say(`    ${example.run}: ${example.sentence.split("\n", 1)[0]}`);
    output.say(`    ${example.repeat}`);
  }
  const more = named.length - findingsShownMax;
  if (more > 0) output.say(`  and ${more} more: the index has them`);
  for (const { name, runs, goneSince } of all) {
    if (runs > 0 && goneSince === result.startedAt) output.say(`  gone: ${name}`);
  }
  const known = findings.filter(({ isInBaseline }) => isInBaseline).length;
  if (known > 0) {
    output.say(
      `  in the baseline, and no reason to fail: ${known} of ${plural(findings.length, "run")}`,
    );
  }
  for (const sentence of buildsInWords(result)) output.say(`  ${sentence}`);
  const vacuous = announceVacuous(output, result);
  const { runs, canaries, seeds, shard, merged, stopped } = result;
  if (seeds !== undefined) output.say(`seeds  ${seeds}`);
  if (index !== null) output.say(`index  ${visiblePath(index)}`);
  if (junit !== null) output.say(`junit  ${visiblePath(junit)}`);
  const summary = { verdict, counts: countRuns(result), findings, builds: compareBuilds(result) };
  const details = { vacuous, seeds, shard, merged, stopped, nothingRan };
  output.json({ ...summary, ...details, index, junit, canaries, runs });
  if (nothingRan === "finished") return;
  tellGitHub(suite, formatCampaignMarkdown(result, undefined, earlier), output);
}

const nothingRanInWords = {
  rebuilt: "Nothing ran. Whitewater only rebuilt the reports of the stored result: ",
  finished: "Nothing ran, because this campaign has already finished. Its stored result: ",
};

/** Lists the vacuous runs with their reasons, and returns them for `--json`. */
function announceVacuous(output: Output, result: CampaignResult): object {
  const { runs, cells, maxPercent, isTolerated } = vacuousRuns(result);
  const listed = runs.map((run) => {
    return { run: runTitle(run), sentence: run.sentence, repeat: run.digest?.repeat ?? null };
  });
  for (const { run, sentence, repeat } of listed.slice(0, vacuousShownMax)) {
    output.say(`  vacuous: ${run}: ${sentence.split("\n", 1)[0]}`);
    if (repeat !== null) output.say(`    ${repeat}`);
  }
  const more = listed.length - vacuousShownMax;
  if (more > 0) output.say(`  and ${plural(more, "more vacuous run")}: see the index`);
  return { maxPercent, isTolerated, cells: cells.map(cellName), runs: listed };
}

/** `new: raft-kv, liveness, in 3 runs (known, ticket 123)`. */
function inWords({ name, state, runsNow, note }: NotedFinding): string {
  const news = state === "new" ? "new: " : state === "back" ? "came back: " : "";
  return `${news}${name}, in ${plural(runsNow, "run")}${note ? ` (${note})` : ""}`;
}
