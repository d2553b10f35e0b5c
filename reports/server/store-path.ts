// Validates the paths of requests to `whitewater serve`, so that none leads out of the served folder (the store).

const segmentCharactersMax = 255;

/**
 * Splits a request path into names below the store, decoding it once. Returns null for empty names, `.`, `..`, hidden names,
 * and names with separators, NUL or other control characters.
 */
export function parseUrlPath(path: string): string[] | null {
  try {
    const names = path.split("/").map(decodeURIComponent);
    return names.every(isName) ? names : null;
  } catch {
    return null; // a malformed escape
  }
}

/** Like `parseUrlPath`, for a path that is already decoded. The empty string is the store itself. */
export function parseStorePath(path: string): string[] | null {
  if (path === "") return [];
  const names = path.split("/");
  return names.every(isName) ? names : null;
}

/** The URL of a folder or file of the store. */
export function storeHref(...names: readonly string[]): string {
  return `/store/${names.map(encodeURIComponent).join("/")}`;
}

/** Whether a file or folder with this name may be served. */
export function isName(name: string): boolean {
  if (name === "" || name.startsWith(".") || name.length > segmentCharactersMax) return false;
  return !/[/\\\p{Cc}]/u.test(name);
}
