import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { BugScore, Scorecard } from "../campaign/scorecard.ts";
import { caughtText, scorecardHeadline, secondsText } from "../summary/scorecard-summary.ts";
import { formatCount } from "../wording/describe.ts";
import { escapeHtml, withCode } from "../wording/escape-html.ts";
import { verdictMarks } from "../wording/verdict-mark.ts";
import { pageFrame } from "./page-frame.ts";
import { projectRoot } from "./project-root.ts";

/** The scorecard as a page: how many bugs are detected, then each bug by family, then the correct build. */
export function renderScorecardPage(card: Scorecard): string {
  const verdict = card.correct.falseAlarms === 0 ? "valid" : "invalid";
  const styles = ["theme.css", "common.css", "scorecard.css"].map((file) =>
    readFileSync(join(projectRoot(), "reports", "page", "styles", file), "utf8"),
  );
  return pageFrame({
    title: `${card.caughtBugs} of ${card.totalBugs}: scorecard`,
    styles: styles.join("\n"),
    body: `<header class="verdict ${verdict}">
<p class="badge">
<span class="mark" aria-hidden="true">${verdictMarks[verdict]}</span> scorecard</p>
<h1>${escapeHtml(scorecardHeadline(card))}</h1>
<ul class="facts">${facts(card)
      .map((line) => `<li>${escapeHtml(line)}</li>`)
      .join("")}</ul>
</header>
<main>
${families(card)}
${ablation(card)}
</main>`,
  });
}

function facts(card: Scorecard): string[] {
  const runs = card.bugs.reduce((sum, bug) => sum + bug.runs, 0);
  return [
    `${formatCount(runs)} runs of planted bugs`,
    `${card.driver} driver, ${card.budgetSeconds} CPU-seconds per bug`,
    `correct build: ${card.correct.vacuous} vacuous, ${card.correct.unknown} unknown`,
    card.measuredAt.replace("T", " ").replace(/\.\d+Z$/, " UTC"),
    card.commit,
  ];
}

function families(card: Scorecard): string {
  const names = [...new Set(card.bugs.map(({ family }) => family))];
  return names
    .map((family) => {
      const rows = card.bugs.filter((bug) => bug.family === family).map(row);
      const id = `family-${escapeHtml(family)}`;
      return `<section aria-labelledby="${id}"><h2 id="${id}">${escapeHtml(family)}</h2><div class="scroll"><table class="scorecard">
<thead><tr><th class="bug">Bug</th><th>What it breaks</th><th class="number">Detected</th><th class="rate">Rate, with its 95% confidence interval</th><th class="number">Seconds to detect</th><th class="by">Detected by</th><th class="witness">Reproduction</th></tr></thead>
<tbody>${rows.join("\n")}</tbody></table></div></section>`;
    })
    .join("\n");
}

function row(bug: BugScore): string {
  const verdict = bug.caught > 0 ? "valid" : bug.guided === undefined ? "invalid" : "unknown";
  const mark = bug.caught > 0 ? "✓" : bug.guided === undefined ? "✕" : "guided";
  const by = Object.entries(bug.caughtBy).map(([name, count]) => `${name} ${count}`);
  const witness =
    bug.witness === null ? "–" : bug.witness ? "✓ shows the bug" : "✕ does not show it";
  const cheapest =
    bug.cheapest === null
      ? (bug.guided ?? "")
      : `cheapest: ${bug.cheapest.workload}, seed ${bug.cheapest.seed}, ${faultsText(bug.cheapest.faults)}`;
  return `<tr><th scope="row" class="${verdict}">${mark} ${escapeHtml(bug.id)}</th><td>${withCode(bug.breaks)}<br><small>${escapeHtml(cheapest)}</small></td><td class="number">${escapeHtml(caughtText(bug))}</td><td>${bar(bug)}</td><td class="number">${secondsText(bug)}</td><td>${escapeHtml(by.join(", "))}</td><td>${witness}</td></tr>`;
}

/** The interval as a line and the rate as a dot on it, from 0 to 1. */
function bar({ rate, interval: [low, high] }: BugScore): string {
  const x = (share: number): string => (share * 200 + 4).toFixed(1);
  const label = `${percent(rate)}, between ${percent(low)} and ${percent(high)}`;
  return `<svg viewBox="0 0 208 14" role="img" aria-label="${label}"><title>${label}</title><line x1="4" x2="204" y1="7" y2="7" class="scale"/><line x1="${x(low)}" x2="${x(high)}" y1="7" y2="7" class="interval"/><circle cx="${x(rate)}" cy="7" r="4"/></svg>`;
}

function ablation({ ablation: lines }: Scorecard): string {
  if (lines === undefined) return "";
  const rows = lines.map(
    ({ without, lost, undecided }) =>
      `<tr><th scope="row">${escapeHtml(without)}</th><td>${escapeHtml(lost.join(", ") || "nothing")}</td>` +
      `<td>${escapeHtml(undecided.join(", ") || "–")}</td></tr>`,
  );
  return `<section aria-labelledby="ablation"><h2 id="ablation">Results without each family of faults</h2><div class="scroll"><table>
<thead><tr><th>Omitted family</th><th>No longer detected</th><th>Inconclusive (too few runs)</th></tr></thead>
<tbody>${rows.join("\n")}</tbody></table></div></section>`;
}

function faultsText(faults: Readonly<Record<string, number>>): string {
  const parts = Object.entries(faults).map(([kind, count]) => `${count} ${kind}`);
  return parts.join(", ") || "no faults";
}

function percent(share: number): string {
  return `${(share * 100).toFixed(1)}%`;
}
