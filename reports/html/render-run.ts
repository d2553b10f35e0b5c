import { readFileSync } from "node:fs";
import { join } from "node:path";
import { headlineOf } from "../explanation/anomaly-classes.ts";
import type { Focus } from "../explanation/anomaly-view.ts";
import { remediesFile } from "../explanation/by-checker/trial-diff.ts";
import { describeCrash } from "../explanation/nodes/crashes.ts";
import { findOrders } from "../explanation/orders/find-orders.ts";
import { otherCrashes } from "../explanation/run-sentence.ts";
import type { RunResult } from "../result.ts";
import type { RunFiles } from "../run-files.ts";
import { type ViewModel, viewModel } from "../view-model.ts";
import { plural, printable } from "../wording/describe.ts";
import { escapeHtml, withCode } from "../wording/escape-html.ts";
import { describeLoad } from "../wording/load.ts";
import { uncheckedReason } from "../wording/unchecked.ts";
import { systemInWords } from "../wording/variant.ts";
import { plainPage } from "./plain-page.ts";
import { projectRoot } from "./project-root.ts";
import { reportPage, verdictHeader } from "./report-page.ts";

/** Renders a run's page as one self-contained HTML file. */
export async function renderReport(
  files: RunFiles,
  view: ViewModel = viewModel(files),
): Promise<string> {
  const { result, table } = files;
  return await reportPage({
    title: titleOf(view),
    header: header(result, view),
    plain: plainPage(view),
    view: {
      ...view,
      ...(files.traffic && { hasTraffic: true }),
      focuses: view.focuses.map(withRemedies),
    },
    files,
    orders: findOrders(result, table),
  });
}

/** The page quotes the manual, because a link to its file works neither from a server nor on another machine. */
function withRemedies(focus: Focus): Focus {
  const { diff } = focus;
  if (diff?.pattern === undefined) return focus;
  const sections = readFileSync(join(projectRoot(), remediesFile), "utf8").split(/\n#+ /);
  const heading = `${diff.pattern.title}\n`;
  const remedies =
    sections
      .find((one) => one.startsWith(heading))
      ?.slice(heading.length)
      .trim() ?? "";
  return { ...focus, diff: { ...diff, pattern: { ...diff.pattern, remedies } } };
}

/** Distinguishes browser tabs: `invalid: Stale read on k3 · kv-contended, seed 7`. */
function titleOf({ result, focuses: [first] }: ViewModel): string {
  const anomaly = first === undefined ? "" : `: ${headlineOf(first.title, first.key)}`;
  return printable(`${result.verdict}${anomaly} · ${result.workload}, seed ${result.seed}`);
}

/** A crash is visible at the top, whichever anomaly the headline describes. */
function crashLines({ checks }: RunResult): string {
  return otherCrashes(checks)
    .map((crash) => {
      const [what, why] = [describeCrash(crash), crash.reason].map(printable).map(escapeHtml);
      return `\n<p class="crash"><b>${what}:</b> ${why}</p>`;
    })
    .join("");
}

function header(result: RunResult, { evidence, claims }: ViewModel): string {
  const facts = [
    `workload ${result.workload}`,
    `system ${systemInWords(result)}`,
    `${plural(result.nodes.length, "node")}, ${result.driver}`,
    `seed ${result.seed}`,
    describeLoad(result),
    result.startedAt.replace("T", " ").replace(/\.\d+Z$/, " UTC"),
  ];
  const gap = evidence.history;
  const below = gap === null ? "" : `\n<p class="incomplete">${escapeHtml(gap)}</p>`;
  const reason = uncheckedReason(result, claims.lines);
  const unchecked = reason && `\n<p class="hint">Unchecked: ${withCode(reason)}.</p>`;
  return verdictHeader(result, { facts, above: crashLines(result) + unchecked, below });
}
