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

/** The run's folder, and its absolute paths unless the page was moved away from them. */
export function whereabouts({ home }: Pick<ViewModel, "home">): {
  readonly folder: string | null;
  readonly here: ViewModel["home"];
} {
  const folder = pageFolder();
  const isMoved = folder !== null && folder !== home?.runDir;
  return { folder, here: isMoved ? undefined : home };
}

/** Where the commands that a page copies find Whitewater and the page's folder. `place` is relative to where the page was written. */
export function commandPlace<Place extends { readonly runDir: string }>(
  place: Place,
  view: Pick<ViewModel, "home">,
): Place {
  const { here, folder } = whereabouts(view);
  return { ...place, runDir: folder ?? place.runDir, ...here };
}
