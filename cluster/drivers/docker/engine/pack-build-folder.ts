import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, normalize } from "node:path";
import dockerignore from "@balena/dockerignore";
import { decodeText } from "porcupine-ts";
import { pack } from "tar-fs";
import { pack as packEntries } from "tar-stream";

/**
 * Packs a build context as `docker build` does, honoring `.dockerignore`. dockerode matches those patterns against absolute
 * paths, where they match nothing. Passes on errors from listing a folder.
 */
export function packBuildFolder(
  folder: string,
  dockerfile = "Dockerfile",
  /** Added to the archive as `dockerfile`. */
  dockerfileText?: string,
): NodeJS.ReadableStream {
  const file = join(folder, ".dockerignore");
  const patterns = existsSync(file) ? decodeText(readFileSync(file)).split(/\r?\n/) : [];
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
  const entries = [...entriesOf(".")];
  const archive = packEntries();
  if (dockerfileText !== undefined) archive.entry({ name: dockerfile }, dockerfileText);
  // Not strict: sockets and pipes are left out.
  return pack(folder, { pack: archive, entries, ignore: () => true, strict: false });
}
