import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

/** The folders above this one, up to the top of its Git repository. None outside a repository. */
export function parentsInRepository(folder: string): string[] {
  const parents: string[] = [];
  for (let at = folder; !existsSync(join(at, ".git")); at = dirname(at)) {
    if (at === dirname(at)) return [];
    parents.push(dirname(at));
  }
  return parents;
}
