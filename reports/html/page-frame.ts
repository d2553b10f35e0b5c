import { escapeHtml } from "../wording/escape-html.ts";

/** A self-contained HTML file. `styles` and `body` are inserted without escaping. */
export function pageFrame(page: {
  readonly title: string;
  readonly styles: string;
  readonly body: string;
}): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${escapeHtml(page.title)}</title>
<link rel="icon" href="data:,">
<style>${page.styles}</style>
</head>
<body>
${page.body}
</body>
</html>
`;
}
