import { existsSync, readdirSync } from "node:fs";
import { join, normalize } from "node:path";
import dockerignore from "@balena/dockerignore";
import { readText } from "./read-text.ts";

/** The relative paths that `docker build` sends from a folder, honoring `.dockerignore`. Passes on errors from listing a folder. */
export function buildContextEntries(folder: string, dockerfile = "Dockerfile"): string[] {
  const file = join(folder, ".dockerignore");
  const patterns = existsSync(file) ? readText(file).split(/\r?\n/) : [];
  // The engine needs these two files, and excludes them from the image itself.
  patterns.push(`!${normalize(dockerfile)}`, "!.dockerignore");
  const rules = dockerignore.default({ ignorecase: false }).add(patterns);
  const exceptions = patterns.flatMap((pattern) => /^\s*!(?:\.?\/)?(.*)/.exec(pattern)?.[1] ?? []);
  // Other ignored folders are not scanned, because they may be large or unreadable.
  const mayHoldException = (path: string): boolean =>
    exceptions.some((pattern) => pattern.startsWith(`${path}/`) || /[*?].*\//.test(pattern));

  function* entriesOf(inside: string): Generator<string> {
    for (const entry of readdirSync(join(folder, inside), { withFileTypes: true })) {
      const path = join(inside, entry.name);
      const isSent = !rules.ignores(path);
      if (isSent) yield path;
      if (entry.isDirectory() && (isSent || mayHoldException(path))) yield* entriesOf(path);
    }
  }
  return [...entriesOf(".")];
}
