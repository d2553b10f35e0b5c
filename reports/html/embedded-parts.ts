import { promisify } from "node:util";
import { deflateRaw } from "node:zlib";
import { findOrders } from "../explanation/orders/find-orders.ts";
import { insideOf, packInside } from "../nodes/recordings.ts";
import { packTable } from "../operations/packed-table.ts";
import type { RunFiles } from "../run-files.ts";
import { escapeHtml } from "../wording/escape-html.ts";

const compress = promisify(deflateRaw);

/** The strings that a page embeds in addition to its small JSON, by name. */
export type Parts = Readonly<Record<string, string>>;

/** A run's large data, which the page loads with `part(name)` after its first paint. */
export function partsOf(files: RunFiles): Parts {
  return {
    operations: packTable(files.table),
    inside: packInside(insideOf(files)),
    orders: JSON.stringify(findOrders(files.result, files.table)),
    logs: JSON.stringify(files.logs),
  };
}

/** Embeds the parts, deflated and base64-encoded, in elements that a browser neither runs nor renders. */
export async function embedParts(parts: Parts): Promise<string> {
  const elements = Object.entries(parts).map(async ([name, content]) => {
    const packed = await compress(content);
    return `<script type="application/octet-stream" data-part="${escapeHtml(name)}">${packed.toString("base64")}</script>`;
  });
  return (await Promise.all(elements)).join("\n");
}
