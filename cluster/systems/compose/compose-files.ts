import { existsSync, readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { decodeText, messageOf } from "porcupine-ts/internal";
import { type Problem, WorkloadError } from "../../../workloads/src/yaml/workload-error.ts";
import { entriesIn, itemsIn, mapEntries, type Scope, type Tree, treeAt } from "./compose-tree.ts";
import { parseComposeYaml } from "./compose-yaml.ts";
import { fillVariables } from "./fill-variables.ts";
import { mergeTrees } from "./merge-trees.ts";
import { readEnvFile } from "./read-env-file.ts";

export const sections: readonly string[] = [
  "services",
  "networks",
  "volumes",
  "configs",
  "secrets",
];

/** Files that refer to each other repeatedly multiply the work. Each reference counts, and so does each time that a file is read. */
const referencesMax = 1000;
const charactersMax = 2_000_000;

/** The override file that Compose adds when its command line names no file. */
export function findOverride(file: string): string | undefined {
  if (!/^(docker-)?compose\.ya?ml$/.test(basename(file))) return undefined;
  return ["compose", "docker-compose"]
    .flatMap((name) => ["yml", "yaml"].map((end) => join(dirname(file), `${name}.override.${end}`)))
    .find(existsSync);
}

export type FileOptions = {
  /** The keys and services to leave out. */
  readonly ignored: readonly string[];
  /** The only services that may use `extends`. Default: all. */
  readonly extending?: readonly string[] | undefined;
  /** For a copy stored with a run: that run's variables. */
  readonly kept?: ReadonlyMap<string, string> | undefined;
};

/** Follows `include` and `extends`, and records what a run must store to follow them again. */
export class ComposeFiles {
  readonly paths: Set<string> = new Set();
  /** The variables that were looked up and had a value. */
  readonly used: Map<string, string> = new Map();
  readonly notes: Problem[] = [];
  readonly #options: FileOptions;
  #includeCount = 0;
  #references = 0;
  #characters = 0;

  constructor(options: FileOptions) {
    this.#options = options;
  }

  parse(file: string, text: string, scope: Scope): Tree {
    this.paths.add(resolve(file));
    return parseComposeYaml(file, text, scope);
  }

  /** Merges a file and its override files. `chain` has the `include` entries that led here. Throws a `WorkloadError`. */
  merge(files: readonly Tree[], chain: readonly string[] = []): Tree {
    const { ignored } = this.#options;
    const complete = files.map((file) => {
      const includes = ignored.includes("include") ? [] : itemsIn(treeAt(file, ["include"]));
      const whole = includes.reduce((own, entry) => this.#include(own, entry, chain), file);
      if (ignored.includes("extends")) return whole;
      return mapEntries(whole, (part, key) =>
        key === "services"
          ? mapEntries(part, (one, name) => this.#tryExtend(name, one, whole))
          : part,
      );
    });
    return complete.reduce((under, over) => mergeTrees(under, over));
  }

  #include(own: Tree, entry: Tree, outer: readonly string[]): Tree {
    this.#count(entry, "include");
    checkKeys(entry, "include", ["path", "project_directory", "env_file"]);
    const [first = entry, ...others] = itemsIn(treeAt(entry, ["path"]));
    const main = pathOf(first, "include");
    // An earlier release ran without the included files, and its runs must still repeat.
    if (this.#options.kept && !existsSync(main)) {
      this.notes.push({ ...entry.keyAt, message: "include is not applied" });
      return own;
    }
    const directory = treeAt(entry, ["project_directory"]);
    const folder = directory ? pathOf(directory, "project_directory") : dirname(main);
    const scope = { folder, project: folder, variables: this.#variablesOf(entry, folder) };
    const chain = visit(outer, entry, "include");
    const files = [first, ...others].map((name) => this.#read(name, "include", scope));
    const included = [...entriesIn(this.merge(files, chain))];
    const value = new Map(included.filter(([key]) => sections.includes(key)));
    return mergeTrees({ ...own, value }, own);
  }

  /** An included project's env files are defaults. A run stores only the values that it used, under names of their own. */
  #variablesOf(entry: Tree, folder: string): Scope["variables"] {
    const [{ kept }, { variables: outer }] = [this.#options, entry.scope];
    const prefix = `INCLUDE_${++this.#includeCount}_`;
    const files = itemsIn(treeAt(entry, ["env_file"])).map((name) => pathOf(name, "env_file"));
    if (files.length === 0) files.push(...[join(folder, ".env")].filter(existsSync));
    const own = new Map<string, string>();
    const read = (file: string) => readEnvFile(readFileSync(file, "utf8"), outer, own);
    for (const file of kept ? [] : files)
      for (const pair of blame(entry, `include: ${file}`, () => read(file))) own.set(...pair);
    return (name) => {
      const [inherited, value] = [outer(name), kept?.get(prefix + name) ?? own.get(name)];
      if (inherited === undefined && value !== undefined) this.used.set(prefix + name, value);
      return inherited ?? value;
    };
  }

  /** A mistake does no harm in a service that does not run. */
  #tryExtend(name: string, service: Tree, file: Tree): Tree {
    const link = treeAt(service, ["extends"]);
    try {
      if (link?.value && this.#options.extending?.includes(name) === false)
        refuse(link, "extends: to apply it, write `compose` as a list in the system file");
      return this.#extend(service, file, []);
    } catch (error) {
      if (!(error instanceof WorkloadError) || this.#isOverLimit) throw error;
      return mapEntries(service, (part, key) =>
        key === "extends" ? { ...part, value: false, problems: error.problems } : part,
      );
    }
  }

  #extend(service: Tree, ownFile: Tree, chain: readonly string[]): Tree {
    const link = treeAt(service, ["extends"]);
    if (!link?.value) return service;
    this.#count(link, "extends");
    checkKeys(link, "extends", ["service", "file"]);
    const name = textOf(treeAt(link, ["service"]) ?? link, "extends", "the name of a service");
    const other = treeAt(link, ["file"]);
    const file = other
      ? this.#read(other, "extends", { ...link.scope, folder: dirname(pathOf(other, "extends")) })
      : ownFile;
    const base = treeAt(file, ["services", name]);
    if (base === undefined) refuse(link, `extends: ${file.keyAt.file} has no service ${name}`);
    const own = new Map([...entriesIn(service)].filter(([key]) => key !== "extends"));
    const inherited = this.#extend(base, file, visit(chain, link, "extends"));
    return mergeTrees(inherited, { ...service, value: own }, ["services", name]);
  }

  #read(name: Tree, key: string, scope: Scope): Tree {
    const file = pathOf(name, key);
    const text = blame(name, `${key}: cannot read ${file}`, () => decodeText(readFileSync(file)));
    this.#characters += text.length;
    return this.parse(file, text, scope);
  }

  get #isOverLimit(): boolean {
    return this.#references > referencesMax || this.#characters > charactersMax;
  }

  #count(link: Tree, key: string): void {
    this.#references++;
    if (!this.#isOverLimit) return;
    const limit = `Whitewater follows at most ${referencesMax} include and extends references, to ${charactersMax / 1e6} MB of files, and counts repeats`;
    refuse(
      link,
      `${key}: ${limit}. Remove repeated references, or merge the files with \`docker compose config\``,
    );
  }
}

/** Adds a reference to the chain of those that led to it, and refuses a cycle. */
function visit(chain: readonly string[], link: Tree, key: string): string[] {
  const { file, line, column } = link.keyAt;
  const place = `${existsSync(file) ? realpathSync(file) : file}:${line}:${column}`;
  if (!chain.includes(place)) return [...chain, place];
  const cycle = chain.slice(chain.indexOf(place)).join(", ");
  return refuse(link, `${key}: these references form a cycle: ${cycle}. Remove one of them`);
}

function checkKeys(tree: Tree, key: string, known: readonly string[]): void {
  for (const [name, part] of entriesIn(tree))
    if (!known.includes(name)) refuse(part, `${key}: expected ${known.join(" or ")}, got ${name}`);
}

function pathOf(tree: Tree, key: string): string {
  const name = textOf(tree, key, "a path");
  if (/^([\w-]+:\/\/|git@)/.test(name))
    refuse(tree, `${key}: remote files are not supported. Download the file, and use its path`);
  return resolve(tree.scope.folder, name);
}

function textOf(tree: Tree, key: string, expected: string): string {
  const { value, scope } = tree;
  if (typeof value !== "string") refuse(tree, `${key}: expected ${expected}`);
  return blame(tree, key, () => fillVariables(value, scope.variables));
}

/** Reports an error of `work` at the place of `tree`. */
function blame<Result>(tree: Tree, what: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    return refuse(tree, `${what}: ${messageOf(error)}`);
  }
}

function refuse({ keyAt }: Tree, message: string): never {
  throw new WorkloadError([{ ...keyAt, message }]);
}
