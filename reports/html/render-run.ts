import { pathToFileURL } from "node:url";
import { headlineOf } from "../explanation/anomaly-classes.ts";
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
import { withVariantName } from "../wording/variant.ts";
import { plainPage } from "./plain-page.ts";
import { projectRoot } from "./project-root.ts";
import { reportPage, verdictHeader } from "./report-page.ts";

/** Renders a run's page as one self-contained HTML file. A page for someone else must not link to the files of this machine. */
export async function renderReport(
  files: RunFiles,
  view: ViewModel = viewModel(files),
  { isForOthers = false }: { readonly isForOthers?: boolean } = {},
): Promise<string> {
  const { result, table } = files;
  const hasPattern = view.focuses.some(({ diff }) => diff?.pattern);
  return await reportPage({
    title: titleOf(view),
    header: header(result, view),
    plain: plainPage(view),
    view: {
      ...view,
      ...(files.traffic && { hasTraffic: true }),
      ...(hasPattern && !isForOthers && { manual: pathToFileURL(projectRoot()).href }),
    },
    files,
    orders: findOrders(result, table),
  });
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
    `system ${withVariantName(result.subject, result.variant)}${result.bug === null ? "" : ` with planted bug ${result.bug}`}`,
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
