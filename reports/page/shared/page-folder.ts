import type { ViewModel } from "../../view-model.ts";

/** Where a page that was opened from disk is now. Its folder may come from CI or from a worker, where it had another path. */
function pageFolder(): string | null {
  const page = /^file:\/\/(\/[^:?#]+)\/(?:report|index)\.html(?:$|[?#])/;
  const [, folder] = page.exec(location.href) ?? [];
  try {
    return folder === undefined ? null : decodeURIComponent(folder);
  } catch {
    return null; // the path is not UTF-8
  }
}

/** The run's folder, and its absolute paths if the reader has them. A reader of a CI server's page does not. */
export function whereabouts({ home }: Pick<ViewModel, "home">): {
  readonly folder: string | null;
  readonly here: ViewModel["home"];
} {
  const folder = pageFolder();
  const isServedHere = ["localhost", "127.0.0.1", "[::1]"].includes(location.hostname);
  return { folder, here: isServedHere || folder === home?.runDir ? home : undefined };
}

/** Where the commands that a page copies find Whitewater and the page's folder. `place` is relative to where the page was written. */
export function commandPlace<Place extends { readonly runDir: string }>(
  place: Place,
  view: Pick<ViewModel, "home">,
): Place {
  const { here, folder } = whereabouts(view);
  return { ...place, runDir: folder ?? place.runDir, ...here };
}
