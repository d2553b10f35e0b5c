import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import type { ImageBuild } from "../../interfaces/image-build.ts";

/** The images that a build starts from or copies from, with its arguments substituted. Undefined without its Dockerfile. */
export function baseImagesOf(source: ImageBuild): string[] | undefined {
  const { build, dockerfile = "Dockerfile", dockerfileInline, args = {}, contexts = {} } = source;
  const file = resolve(build, dockerfile);
  if (dockerfileInline === undefined && !statSync(file, { throwIfNoEntry: false })?.isFile())
    return undefined;
  const text = (dockerfileInline ?? readFileSync(file, "utf8"))
    .replace(/^\uFEFF/, "")
    .replace(/<<-?["']?(\w+)[\s\S]*?^\t*\1\r?$/gm, "")
    .replace(/^[ \t]*#.*\r?\n/gm, "")
    .replace(/\\\r?\n/g, "");
  const stages = [...text.matchAll(/^[ \t]*FROM\s+(?:--\S+\s+)*(\S+)(?:\s+AS\s+(\S+))?\s*$/gim)];

  // Only the arguments before the first stage apply to FROM.
  const values = new Map<string, string>();
  for (const [, line = ""] of text.slice(0, stages[0]?.index).matchAll(/^[ \t]*ARG\s(.*)/gim)) {
    for (const [, name = "", usual = ""] of line.matchAll(/(\w+)(?:=(\S*))?/g))
      values.set(name, args[name] ?? substitute(usual, values));
  }
  const own = ["", "scratch", ...stages.map(([, , stage]) => stage?.toLowerCase())];
  const copies = text.matchAll(/^[ \t]*COPY\s.*--from=(?!\d+\s)(\S+)/gim);
  const names = [...stages, ...copies]
    .map(([, name = ""]) => substitute(name, values))
    .filter((name) => !own.includes(name.toLowerCase()) && contexts[name] === undefined);
  const named = Object.values(contexts).flatMap((url) => url.split("docker-image://").slice(1));
  return [...new Set([...names, ...named])];
}

/** A variable without a known value, such as the builder's own `TARGETARCH`, stays as it is written. */
function substitute(word: string, values: ReadonlyMap<string, string>): string {
  return word
    .replace(/["']/g, "")
    .replace(/\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\})/g, (written, bare, braced, fallback) => {
      const value = values.get(bare ?? braced);
      return value || (fallback ?? value ?? written);
    });
}
