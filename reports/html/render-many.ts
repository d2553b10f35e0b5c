import { createHash } from "node:crypto";
import { deflateRawSync } from "node:zlib";
import type { ManyData } from "../campaign/page-data.ts";
import { embedJson } from "../wording/escape-html.ts";
import { bundlePage, ofMany } from "./bundle-page.ts";
import { pageFrame } from "./page-frame.ts";

export type ManyPage = {
  readonly html: string;
  /** The script sources for a Content-Security-Policy: `'sha256-...'`. */
  readonly scriptHashes: readonly string[];
};

/** A multi-run page as one file. `header` is already escaped HTML, which shows at first paint and without scripts. */
export async function renderMany(page: {
  readonly title: string;
  readonly header: string;
  readonly data: ManyData;
}): Promise<ManyPage> {
  const { script, styles } = await bundlePage(ofMany);
  const packed = deflateRawSync(JSON.stringify(page.data)).toString("base64");
  const body = `<div id="head">${page.header}</div>
<div id="page"><noscript>Enable JavaScript to see the rest of this page.</noscript></div>
<script type="application/json" id="data">${embedJson({ packed })}</script>
<script type="module">${script}</script>`;
  const html = pageFrame({ title: page.title, styles, body });
  const hash = createHash("sha256").update(script).digest("base64");
  return { html, scriptHashes: [`'sha256-${hash}'`] };
}
