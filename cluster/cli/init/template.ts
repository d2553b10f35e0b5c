import { existsSync } from "node:fs";
import { basename } from "node:path";
import { typedCommand } from "../../run/repeat-command.ts";

/** A file that `init` writes. */
export type Template = {
  /** Paths in the project. The first becomes the named file, and the others are written next to it. */
  readonly sources: readonly [string, ...string[]];
  /** The default output file. */
  readonly file: string;
  /** Adapts the template to its output file. */
  fill(text: string, file: string): string;
  /** The commands that the user should run next. */
  next(file: string): readonly string[];
};

/** The commands that create `workload.yaml` and `campaign.yaml` if they are missing. */
export function missing(files: readonly string[]): string[] {
  return files
    .filter((file) => !existsSync(file))
    .map((file) => typedCommand("init", basename(file, ".yaml")));
}

/** Derives a workload name from a file name. */
export function kebabCase(file: string): string {
  const words = basename(file)
    .replace(/\.ya?ml$/, "")
    .toLowerCase()
    .match(/[a-z0-9]+/g);
  return words?.join("-") ?? "unnamed";
}
