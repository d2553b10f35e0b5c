import type { ViewModel } from "../../view-model.ts";

/** Where a page that was opened from disk is now. Its folder may come from CI or from a worker, where it had another path. */
export function pageFolder(): string | null {
  const page = /^file:\/\/(\/[^:?#]+)\/(?:report|index)\.html(?:$|[?#])/;
  const [, folder] = page.exec(location.href) ?? [];
  try {
    return folder === undefined ? null : decodeURIComponent(folder);
  } catch {
    return null; // the path is not UTF-8
  }
}

/** The run's folder, and its absolute paths unless the page was moved away from them. */
export function whereabouts({ home }: ViewModel): {
  readonly folder: string | null;
  readonly here: ViewModel["home"];
} {
  const folder = pageFolder();
  const isMoved = folder !== null && folder !== home?.runDir;
  return { folder, here: isMoved ? undefined : home };
}
