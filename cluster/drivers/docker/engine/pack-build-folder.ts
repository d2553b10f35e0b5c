import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, normalize } from "node:path";
import dockerignore from "@balena/dockerignore";
import { decodeText } from "porcupine-ts";
import { pack } from "tar-fs";
import { pack as packEntries } from "tar-stream";

/**
 * What `docker build` sends of a folder: all but what its `.dockerignore` names. dockerode holds those patterns against
 * absolute paths, where they match nothing. Throws what listing a folder throws.
 */
export function packBuildFolder(
  folder: string,
  dockerfile = "Dockerfile",
  /** Added to the archive as `dockerfile`. */
  dockerfileText?: string,
): NodeJS.ReadableStream {
  const file = join(folder, ".dockerignore");
  const patterns = existsSync(file) ? decodeText(readFileSync(file)).split(/\r?\n/) : [];
  // The engine needs these two, and leaves them out by itself.
  patterns.push(`!${normalize(dockerfile)}`, "!.dockerignore");
  const rules = dockerignore.default({ ignorecase: false }).add(patterns);
  const exceptions = patterns.flatMap((pattern) => /^\s*!(?:\.?\/)?(.*)/.exec(pattern)?.[1] ?? []);
  // Others are not looked into: they may be large, or not ours to read.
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
