import { promisify } from "node:util";
import { deflateRaw } from "node:zlib";
import type { KeyOrder } from "../explanation/orders/find-orders.ts";
import { affectedKeys } from "../explanation/totals.ts";
import { insideOf, packInside } from "../nodes/recordings.ts";
import { packTable } from "../operations/packed-table.ts";
import type { RunResult } from "../result.ts";
import type { RunFiles } from "../run-files.ts";
import type { ViewModel } from "../view-model.ts";
import { asSentence, formatKey, plural, printable } from "../wording/describe.ts";
import { embedJson, escapeHtml, withCode } from "../wording/escape-html.ts";
import { splitHeadline } from "../wording/split-headline.ts";
import { uncheckedAside } from "../wording/unchecked.ts";
import { verdictMarks } from "../wording/verdict-mark.ts";
import { bundlePage } from "./bundle-page.ts";
import { pageFrame } from "./page-frame.ts";

type Page = {
  readonly title: string;
  /** HTML, like `plain`, which is the content for a browser without scripts. */
  readonly header: string;
  readonly plain: string;
  readonly view: ViewModel;
  readonly files: RunFiles;
  readonly orders: readonly KeyOrder[] | null;
};

/**
 * Assembles the page of a run or a history as one self-contained HTML file.
 *
 * The verdict is in the static markup, so that it shows at first paint and without scripts. The data for the first render
 * comes next, as readable JSON. Large data follows the script, in parts that the browser's parser skips.
 */
export async function reportPage(page: Page): Promise<string> {
  const { script, styles } = await bundlePage();
  const body = `${page.header}
<div id="page"><noscript><main>${page.plain}</main></noscript></div>
<script type="application/json" id="data">${embedJson(page.view)}</script>
<script>${script}</script>
${await embedParts(page)}`;
  return pageFrame({ title: page.title, styles, body });
}

/** Embeds the large data, deflated and base64-encoded. The page loads it with `part(name)` after its first paint. */
async function embedParts({ files, orders }: Page): Promise<string> {
  const parts = {
    operations: packTable(files.table),
    inside: packInside(insideOf(files)),
    orders: JSON.stringify(orders),
    logs: JSON.stringify(files.logs),
    ...(files.traffic && { traffic: JSON.stringify(files.traffic) }),
  };
  const elements = Object.entries(parts).map(async ([name, content]) => {
    const packed = await promisify(deflateRaw)(content);
    return `<script type="application/octet-stream" data-part="${name}">${packed.toString("base64")}</script>`;
  });
  return (await Promise.all(elements)).join("\n");
}

type Headline = Pick<RunResult, "verdict" | "sentence"> & Partial<Pick<RunResult, "checks">>;

/** The verdict, its summary and a line of facts. `above` and `below` are HTML around the facts. */
export function verdictHeader(
  result: Headline,
  parts: { readonly facts: readonly string[]; readonly above?: string; readonly below?: string },
): string {
  const { facts, above = "", below = "" } = parts;
  const mark = `<span class="mark" aria-hidden="true">${verdictMarks[result.verdict]}</span>`;
  return `<header class="verdict ${result.verdict}">
<p class="badge">${mark} ${result.verdict}${uncheckedAside(result)}</p>
${headline(result)}${keyLinks(result)}${above}
<ul class="facts">${facts.map((fact) => `<li>${escapeHtml(fact)}</li>`).join("")}</ul>${below}
</header>`;
}

function headline({ verdict, sentence }: Headline): string {
  const [first, rest] = splitHeadline(printable(sentence), verdict === "invalid");
  const below = rest === "" ? "" : `\n<p class="rest">${withCode(asSentence(rest))}</p>`;
  return `<h1>${withCode(first)}</h1>${below}`;
}

/** The headline names one key. Each link filters the timeline. */
function keyLinks({ checks = [] }: Headline): string {
  const keys = affectedKeys(checks);
  if (keys.length < 2) return "";
  const links = keys.map(
    (key) =>
      `<a href="#${new URLSearchParams({ key })}">${escapeHtml(printable(formatKey(key)))}</a>`,
  );
  return `\n<details class="affected-keys"><summary>List ${plural(keys.length, "key")} with anomalies</summary>${links.join(", ")}</details>`;
}
