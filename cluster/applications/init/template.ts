import { existsSync } from "node:fs";
import { basename } from "node:path";
import { shellWord } from "../../../reports/wording/pasteable.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";

/** A file that `init` writes. */
export type Template = {
  /** Paths in the project. The first becomes the named file, and the others are written next to it, in their subfolders. */
  readonly sources: readonly [string, ...string[]];
  /** The default output file. */
  readonly file: string;
  /** Adapts the template to its output file. Absent: it is copied unchanged. */
  fill?(text: string, file: string): string;
  /** The commands that the user should run next. */
  next(file: string): readonly string[];
};

/** The commands that create `workload.yaml` and `campaign.yaml` if they are missing. */
export function missing(files: readonly string[]): string[] {
  return files
    .filter((file) => !existsSync(file))
    .map((file) => typedCommand("init", basename(file, ".yaml")));
}

/** Names a workload or a campaign after its file, and puts that file into the commands in its comments. */
export function nameAfterFile(kind: string): NonNullable<Template["fill"]> {
  return (text, file) => {
    const words = basename(file)
      .replace(/\.ya?ml$/, "")
      .toLowerCase()
      .match(/[a-z0-9]+/g);
    const named = text.replace(`name: ${kind}`, `name: ${words?.join("-") ?? "unnamed"}`);
    return named.replaceAll(`${kind}.yaml`, shellWord(file));
  };
}
