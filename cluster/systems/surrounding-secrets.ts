// A user's program inherits the shell's variables and reads `.env` files by itself, so it can print secrets that no system file names.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { learnEnvironment, learnVariable } from "../interfaces/secrets/secret-variables.ts";
import { environment } from "../interfaces/utilities/environment.ts";
import { parentsInRepository } from "../interfaces/utilities/repository.ts";
import { dependencyFolder } from "./archive/file-kinds.ts";
import { learnConfiguration } from "./archive/redact.ts";
import { readEnvFile } from "./compose/read-env-file.ts";
import type { SystemPart } from "./system-file.ts";

const envFile = /^(\.env([.-].+)?|.+\.env|\.envrc|\.dev\.vars)$/;
const sample = /\b(example|sample|template|dist)\b/;
/** Enough for `apps/api/.env`. */
const depthMax = 2;

/** From now on, masks the secrets of the shell, of a system's files and Compose variables, and of the `.env` files around them. */
export function learnSystemSecrets(
  parts: readonly SystemPart[],
  variables: Iterable<[string, string]> = [],
): void {
  learnEnvironment();
  const folders = parts.flatMap(({ path, holds }) => (holds === "yaml" ? dirname(path) : []));
  const local = parts.flatMap(({ path, files }) => (files?.length === 0 ? path : []));
  const near = [...new Set([...folders, ...local])].flatMap(envFilesNear);
  const named = parts.flatMap(({ path, holds }) => (holds === "variables" ? path : []));
  const files = new Set([...near, ...named, ...envFilesIn(resolve(), 0)]);
  for (const [name, value] of [...variables, ...[...files].flatMap(variablesInEnvFile)])
    learnVariable(name, value, true);
  for (const { path, holds = "yaml" } of parts)
    for (const bytes of holds === "yaml" ? contentOf(path) : [])
      learnConfiguration(basename(path), bytes);
}

/** The `.env` files that a program in this folder may load: those inside it, and those above it in its Git repository. */
export function envFilesNear(folder: string): string[] {
  const above = parentsInRepository(folder).flatMap((parent) => envFilesIn(parent, 0));
  return [...envFilesIn(folder, depthMax), ...above];
}

/** Empty for a folder, a large file and a named pipe, which would block. Some password managers make `.env` such a pipe. */
function contentOf(path: string): Buffer[] {
  return orNothing(() => {
    const stats = statSync(path);
    return stats.isFile() && stats.size < 2 ** 20 ? [readFileSync(path)] : [];
  });
}

/** Loaders disagree about a `$` in a value, so each variable is listed with both meanings. */
export function variablesInEnvFile(file: string): [string, string][] {
  return contentOf(file)
    .map(String)
    .flatMap((text) => [text, text.replaceAll("$", "$$$$")])
    .flatMap((text) => orNothing(() => [...readEnvFile(text, (name) => environment()[name])]))
    .filter(([, value]) => !/^\$(\{.*\}|[A-Z_]+)$/.test(value));
}

function envFilesIn(folder: string, depth: number): string[] {
  return orNothing(() => readdirSync(folder, { withFileTypes: true })).flatMap((entry) => {
    const { name } = entry;
    if (entry.isDirectory()) {
      const isSearched = depth > 0 && !name.startsWith(".") && !dependencyFolder.test(name);
      return isSearched ? envFilesIn(join(folder, name), depth - 1) : [];
    }
    return envFile.test(name) && !sample.test(name) ? [join(folder, name)] : [];
  });
}

/** A file that cannot be read is not this module's to report. */
function orNothing<Item>(list: () => Item[]): Item[] {
  try {
    return list();
  } catch {
    return [];
  }
}
