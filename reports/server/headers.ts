/** Sent with every response. Nothing is cached, because pages are live and files are local. */
export const commonHeaders: Readonly<Record<string, string>> = {
  "Cache-Control": "no-store",
  "Cross-Origin-Opener-Policy": "same-origin",
  "Cross-Origin-Resource-Policy": "same-origin",
  "Referrer-Policy": "no-referrer",
  "X-Content-Type-Options": "nosniff",
};

const closed =
  "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; " +
  "style-src 'unsafe-inline'; img-src data: blob:; font-src data:";

/** The policy for pages that the server renders. It allows only their own script and this server's origin. */
export function ownPagePolicy(scriptHashes: readonly string[]): string {
  return `${closed}; script-src ${scriptHashes.join(" ")}; connect-src 'self'`;
}

/**
 * The policy for stored files, which anyone may have written. Their scripts run, but can reach neither the network nor other
 * pages of this server, because `sandbox` gives them a separate origin.
 */
export const storedPagePolicy: string =
  `${closed}; script-src 'unsafe-inline'; worker-src blob:; connect-src data: blob:; ` +
  "sandbox allow-scripts allow-popups allow-modals allow-downloads";

/** Files other than pages never run anything. */
export const inertPolicy: string = `${closed}; sandbox`;

const contentTypes: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".json": "application/json; charset=utf-8",
  ".jsonl": "text/plain; charset=utf-8",
  ".log": "text/plain; charset=utf-8",
  ".md": "text/plain; charset=utf-8",
  ".png": "image/png",
  ".txt": "text/plain; charset=utf-8",
  ".xml": "text/plain; charset=utf-8",
  ".yaml": "text/plain; charset=utf-8",
};

/** The content type for a file name, or null if such files are not served. */
export function contentTypeOf(name: string): string | null {
  const dot = name.lastIndexOf(".");
  return dot <= 0 ? null : (contentTypes[name.slice(dot).toLowerCase()] ?? null);
}
