import type { Verdict } from "porcupine-ts";
import { mergeVerdicts, verdictsWorstFirst } from "porcupine-ts/internal";
import { bundlePage } from "../html/bundle-page.ts";
import { pageFrame } from "../html/page-frame.ts";
import { verdictHeader } from "../html/report-page.ts";
import { plural, printable } from "../wording/describe.ts";
import { escapeHtml } from "../wording/escape-html.ts";

export type IndexEntry = {
  readonly name: string;
  /** Null if the history could not be read. */
  readonly verdict: Verdict | null;
  readonly sentence: string;
  /** The report's URL, relative to the index. Null if there is no report. */
  readonly link: string | null;
};

/** Unreadable histories follow the invalid ones. */
const worstFirst = verdictsWorstFirst.flatMap((one) => (one === "invalid" ? [one, null] : one));

/** The page that lists several checked histories, worst first, and links to their reports. */
export async function renderIndex(entries: readonly IndexEntry[]): Promise<string> {
  const groups = worstFirst.map((verdict) => entries.filter((one) => one.verdict === verdict));
  const counts = groups.flatMap(([first, ...rest]) =>
    first === undefined ? [] : [`${rest.length + 1} ${first.verdict ?? "unreadable"}`],
  );
  const sentence = `${plural(entries.length, "history", "histories")}: ${counts.join(", ")}`;
  const verdict = mergeVerdicts(entries.map((one) => one.verdict ?? "unknown"));
  const body = `${verdictHeader({ verdict, sentence }, { facts: [] })}
<main><section><div class="scroll"><table>
<thead><tr><th>History</th><th>Verdict</th><th>Summary</th></tr></thead>
<tbody>${groups.flat().map(rowOf).join("\n")}</tbody>
</table></div></section></main>`;
  return pageFrame({ title: sentence, styles: (await bundlePage()).styles, body });
}

function rowOf({ name, verdict, sentence, link }: IndexEntry): string {
  const shown = escapeHtml(printable(name));
  const history = link === null ? shown : `<a href="${escapeHtml(link)}">${shown}</a>`;
  const chip = `<span class="chip ${verdict ?? "unknown"}">${verdict ?? "unreadable"}</span>`;
  return `<tr><th scope="row">${history}</th><td>${chip}</td><td>${escapeHtml(printable(sentence))}</td></tr>`;
}
