import type { Nodes, TableRow } from "mdast";
import { joiner, nodesOf } from "../exports/markdown.ts";
import { type Maybe, paragraph, present, type Section, section } from "../summary/blocks.ts";
import { runSummary } from "../summary/run-summary.ts";
import type { ViewModel } from "../view-model.ts";
import { escapeHtml } from "../wording/escape-html.ts";

/** The content of `report.md` as escaped HTML, shown below the verdict in a browser without scripts. */
export function plainPage(view: ViewModel): string {
  const [_verdict, ...sections] = runSummary(view);
  return plainSections(sections, "Enable JavaScript to see the timeline, logs and plots.");
}

/** Sections as escaped HTML, followed by the sentence `end`. */
export function plainSections(sections: readonly Maybe<Section>[], end: string): string {
  return present([...sections, section(null, paragraph(end))])
    .map((one) => `<section>${nodesOf(one).map(htmlOf).join("\n")}</section>`)
    .join("\n");
}

/** Supports only the node types that reports use. */
function htmlOf(node: Nodes): string {
  switch (node.type) {
    case "text":
      return escapeHtml(node.value.replaceAll(joiner, ""));
    case "inlineCode":
      return `<code>${escapeHtml(node.value)}</code>`;
    case "code":
      return `<pre><code>${escapeHtml(node.value)}</code></pre>`;
    case "strong":
      return element("b", node.children);
    case "link":
      return `<a href="${escapeHtml(node.url)}">${node.children.map(htmlOf).join("")}</a>`;
    case "paragraph":
      return element("p", node.children);
    case "heading":
      return element(`h${node.depth}`, node.children);
    case "list":
      return element("ul", node.children);
    case "listItem":
      return element("li", node.children);
    case "table": {
      const rows = node.children.map((row, place) => rowOf(row, place === 0 ? "th" : "td"));
      return `<div class="scroll"><table>${rows.join("\n")}</table></div>`;
    }
    default:
      throw new Error(`unsupported Markdown node in a report: ${node.type}`);
  }
}

function element(tag: string, children: readonly Nodes[]): string {
  return `<${tag}>${children.map(htmlOf).join("")}</${tag}>`;
}

function rowOf({ children }: TableRow, tag: "th" | "td"): string {
  return `<tr>${children.map((cell) => element(tag, cell.children)).join("")}</tr>`;
}
