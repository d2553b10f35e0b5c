// `whitewater lab` builds a student's MIT 6.5840 lab with its own versions of the course's RPC, persister and tester files.
// This file finds the replaced files, and detects where the student changed them or depends on them.
import { hash } from "node:crypto";
import { existsSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { execa } from "execa";
import { withoutComments } from "./go-source.ts";
import { type Lab, replacedPackages } from "./labs.ts";

/** Fingerprints of the course's `persister.go`: 2023 and 2024, 2025, 2026. */
const coursePersisters: readonly string[] = [
  "427612e6241d3de1",
  "697d8d22a23acfa9",
  "29d54263719540ce",
];

/** The student's files that the build replaces or leaves out, relative to `folder`. */
export async function findReplacedFiles(folder: string, { hidden }: Lab): Promise<string[]> {
  const files = hidden.filter((file) => existsSync(join(folder, file)));
  for (const name of replacedPackages) {
    for (const file of await readdir(join(folder, name)).catch(() => [])) {
      if (file.endsWith(".go") && !file.endsWith("_test.go")) files.push(`${name}/${file}`);
    }
  }
  return files;
}

/** Identifies Go code regardless of its comments and white space. */
export function fingerprintOf(source: string): string {
  const code = withoutComments(source).replace(/\s+/g, "");
  return hash("sha256", code).slice(0, 16);
}

/**
 * The replaced files whose code the student has changed. The persister is compared with the course's. The course
 * revises its other files during a term, so their originals come from the folder's Git history, if it has one.
 */
export async function findChangedFiles(
  folder: string,
  lab: Lab,
  persisters: readonly string[] = coursePersisters,
): Promise<string[]> {
  const files = await findReplacedFiles(folder, lab);
  const commits = await findOriginalCommits(folder, files);
  const changed: string[] = [];
  for (const file of files) {
    const own = fingerprintOf(await readFile(join(folder, file), "utf8"));
    if (basename(file) === "persister.go") {
      if (!persisters.includes(own)) changed.push(file);
    } else if (commits.has(file)) {
      const original = await git(folder, "cat-file", "blob", `${commits.get(file)}:./${file}`);
      if (original !== "" && fingerprintOf(original) !== own) changed.push(file);
    }
  }
  return changed;
}

/**
 * For each file, the latest commit that is not an edit by the student. A student's commit that adds one of the files is
 * treated as a copy of the course's code.
 */
async function findOriginalCommits(
  folder: string,
  files: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const commits = new Map<string, string>();
  if (files.length === 0) return commits;
  const student = await git(folder, "config", "user.email");
  const flags = ["--format=%x00%H %ae", "--name-status", "--no-renames", "--relative"];
  for (const entry of (await git(folder, "log", ...flags, "--", ...files)).split("\0")) {
    const [head = "", ...lines] = entry.split("\n");
    const [commit = "", author] = head.split(" ");
    if (author === student && !lines.some((line) => line.startsWith("A\t"))) continue;
    for (const line of lines) {
      const [, file] = line.split("\t");
      if (file !== undefined && !commits.has(file)) commits.set(file, commit);
    }
  }
  return commits;
}

/** Empty without Git, or outside a repository. Only for commands that write nothing. */
async function git(folder: string, ...args: readonly string[]): Promise<string> {
  const { stdout, failed } = await execa("git", args, { cwd: folder, reject: false });
  return failed ? "" : stdout;
}

/** A sentence for each name that the compiler misses because a replaced file declares it. */
export async function explainMissingNames(
  folder: string,
  lab: Lab,
  compilerOutput: string,
): Promise<string[]> {
  const missing = compilerOutput.matchAll(/(?:undefined: (?:\w+\.)?|no field or method )(\w+)/g);
  const names = new Set([...missing].map(([, name]) => name));
  const sentences: string[] = [];
  for (const file of await findReplacedFiles(folder, lab)) {
    const code = withoutComments(await readFile(join(folder, file), "utf8"));
    for (const [, name] of code.matchAll(/^(?:func|type|var|const) (?:\(.*?\) )?(\w+)/gm)) {
      if (!names.delete(name)) continue;
      sentences.push(
        `${name} is declared in ${file}, which Whitewater replaces. Move the declaration to another file, or stop using it.`,
      );
    }
  }
  return sentences;
}
