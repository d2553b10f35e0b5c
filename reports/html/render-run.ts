import { promisify } from "node:util";
import { deflateRaw } from "node:zlib";
import { headlineOf } from "../explanation/anomaly-classes.ts";
import { describeCrash } from "../explanation/nodes/crashes.ts";
import { findOrders } from "../explanation/orders/find-orders.ts";
import { otherCrashes } from "../explanation/run-sentence.ts";
import { insideOf, packInside } from "../nodes/recordings.ts";
import { packTable } from "../operations/packed-table.ts";
import type { RunResult } from "../result.ts";
import type { RunFiles } from "../run-files.ts";
import { type ViewModel, viewModel } from "../view-model.ts";
import { asSentence, formatCount, plural, printable } from "../wording/describe.ts";
import { embedJson, escapeHtml } from "../wording/escape-html.ts";
import { verdictMarks } from "../wording/verdict-mark.ts";
import { bundlePage } from "./bundle-page.ts";
import { pageFrame } from "./page-frame.ts";
import { plainPage } from "./plain-page.ts";

/**
 * Renders a run's page as one self-contained HTML file.
 *
 * The verdict is in the static markup, so that it shows at first paint and without scripts. The data for the first render
 * comes next, as readable JSON. Large data follows the script, in parts that the browser's parser skips.
 */
export async function renderReport(
  files: RunFiles,
  view: ViewModel = viewModel(files),
): Promise<string> {
  const { script, styles } = await bundlePage();
  const { result } = files;
  const body = `${header(result, view)}
<div id="page"><noscript><main>${plainPage(view)}</main></noscript></div>
<script type="application/json" id="data">${embedJson(view)}</script>
<script>${script}</script>
${await embedParts(files)}`;
  return pageFrame({ title: titleOf(view), styles, body });
}

/** Embeds the large data, deflated and base64-encoded. The page loads it with `part(name)` after its first paint. */
async function embedParts(files: RunFiles): Promise<string> {
  const parts = {
    operations: packTable(files.table),
    inside: packInside(insideOf(files)),
    orders: JSON.stringify(findOrders(files.result, files.table)),
    logs: JSON.stringify(files.logs),
  };
  const elements = Object.entries(parts).map(async ([name, content]) => {
    const packed = await promisify(deflateRaw)(content);
    return `<script type="application/octet-stream" data-part="${name}">${packed.toString("base64")}</script>`;
  });
  return (await Promise.all(elements)).join("\n");
}

/** Distinguishes browser tabs: `invalid: Stale read on k3 · kv-contended, seed 7`. */
function titleOf({ result, focuses: [first] }: ViewModel): string {
  const anomaly = first === undefined ? "" : `: ${headlineOf(first.title, first.key)}`;
  return printable(`${result.verdict}${anomaly} · ${result.workload}, seed ${result.seed}`);
}

/** For an anomaly, the first clause is the decisive one. The rest is shown below it. */
function headline({ verdict, sentence }: RunResult): string {
  const text = printable(sentence);
  const end = verdict === "invalid" ? endOfClause(text) : -1;
  if (end < 0) return escapeHtml(text);
  const rest = escapeHtml(asSentence(text.slice(end + 2)));
  return `${escapeHtml(text.slice(0, end))}<span class="rest"><i>; </i>${rest}</span>`;
}

/** The index of the first `; ` outside brackets, or -1. */
function endOfClause(text: string): number {
  const isWhole = (clause: string) => clause.split("(").length === clause.split(")").length;
  let end = text.indexOf("; ");
  while (end >= 0 && !isWhole(text.slice(0, end))) end = text.indexOf("; ", end + 1);
  return end;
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

function header(result: RunResult, { evidence }: ViewModel): string {
  const { ok, fail, info } = result.operations;
  const facts = [
    `workload ${result.workload}`,
    `subject ${result.subject}${result.bug === null ? "" : ` with planted bug ${result.bug}`}`,
    `${plural(result.nodes.length, "node")}, ${result.driver}`,
    `seed ${result.seed}`,
    `${formatCount(ok + fail + info)} operations in ${(result.durationMs / 1000).toFixed(1)} s`,
    result.startedAt.replace("T", " ").replace(/\.\d+Z$/, " UTC"),
  ];
  const mark = `<span class="mark" aria-hidden="true">${verdictMarks[result.verdict]}</span>`;
  return `<header class="verdict ${result.verdict}">
<p class="badge">${mark} ${result.verdict}</p>
<h1>${headline(result)}</h1>${crashLines(result)}
<ul class="facts">${facts.map((fact) => `<li>${escapeHtml(fact)}</li>`).join("")}</ul>${evidence.history === null ? "" : `\n<p class="incomplete">${escapeHtml(evidence.history)}</p>`}
</header>`;
}
