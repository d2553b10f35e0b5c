// `refuse` records an error, and `note` a warning about a difference from Compose. Neither throws.
import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, resolve, sep } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import type { Problem } from "../../../workloads/src/yaml/workload-error.ts";
import { type Mapping, mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { environment } from "../../interfaces/utilities/environment.ts";
import { readBytes } from "../../interfaces/utilities/sizes.ts";
import type { SystemPart } from "../system-file.ts";
import { ComposeFiles, type FileOptions } from "./compose-files.ts";
import {
  entriesIn,
  locate,
  nearest,
  plain,
  type Scope,
  type Tree,
  treeAt,
} from "./compose-tree.ts";
import { UnquotedDate } from "./compose-yaml.ts";
import {
  fillVariables,
  UnsetVariableError,
  VariableError,
  type Variables,
} from "./fill-variables.ts";
import { mergeTrees } from "./merge-trees.ts";
import { readEnvFile } from "./read-env-file.ts";

/** Null: the name has no value. */
type Pairs = Readonly<Record<string, string | null>>;

/** The paths in a service at which Compose converts a string, such as the value of a variable, to a boolean. */
const booleanPath =
  /^(init|privileged|use_api_socket|healthcheck\.disable|volumes\.\d+\.(read_only|volume\.nocopy)|(env_file|depends_on)\..+\.required)$/;

export type SourceOptions = FileOptions & {
  /** The files to merge over the first, in this order. */
  readonly overrides?: readonly { readonly file: string; readonly text: string }[] | undefined;
  /** Writes a last file to merge over the services of the others. */
  readonly added?: ((services: Mapping) => string) | undefined;
};

/** A project's merged Compose files and their problems. Variables are substituted as each part is read. */
export class ComposeSource {
  readonly folder: string;
  /** The file, and the other files that were read or must be copied for it. */
  readonly parts: SystemPart[];
  /** The variables that were looked up and had a value. */
  readonly used: Map<string, string>;
  /** Whether this is the copy stored with a run. */
  readonly isKept: boolean;
  #root: Tree;
  readonly #problems: Problem[] = [];
  readonly #notes: Problem[] = [];
  #lookUp: Variables;

  /** Throws a `WorkloadError` if a file is not YAML, or cannot be included. */
  constructor(file: string, text: string, options: SourceOptions) {
    const { kept, overrides = [] } = options;
    const files = new ComposeFiles(options);
    const folder = dirname(resolve(file));
    const scope: Scope = { folder, project: folder, variables: (name) => this.variable(name) };
    this.folder = folder;
    this.used = files.used;
    this.isKept = kept !== undefined;
    this.#root = files.parse(file, text, scope);
    const trees = [this.#root, ...overrides.map((one) => files.parse(one.file, one.text, scope))];
    this.#lookUp = kept === undefined ? this.#readVariables() : (name) => kept.get(name);
    if (kept === undefined) this.#addProjectName(trees);
    this.#root = files.merge(trees);
    const added = options.added?.(mappingIn(this.peek("services")));
    if (added !== undefined) this.#root = mergeTrees(this.#root, files.parse(file, added, scope));
    this.#notes.push(...files.notes);
    this.parts = [...files.paths].map((path) => ({ path, holds: "yaml" }));
  }

  /** Errors. Any of them makes the file unusable. */
  get problems(): Problem[] {
    return oncePerMessage(this.#problems);
  }

  /** Differences from how Compose would run the file. */
  get notes(): Problem[] {
    return oncePerMessage(this.#notes);
  }

  refuse(path: Path, message: string): void {
    this.#problems.push(locate(this.#root, { path, message, at: "key" }));
  }

  note(path: Path, message: string): void {
    this.#notes.push(locate(this.#root, { path, message, at: "key" }));
  }

  noteUnused(path: Path): void {
    const inService = path[0] === "services" ? path.slice(2) : path;
    const key = inService.filter((step) => typeof step === "string").join(".");
    this.note(path, `${key} is not applied`);
  }

  /** Reports each key of a mapping that the caller does not use, unless it has the value that a run has anyway. */
  noteOtherKeys(path: Path, used: readonly string[], defaults: Mapping = {}): void {
    for (const key of this.names(...path)) {
      if (used.includes(key) || this.peek(...path, key) === defaults[key]) continue;
      this.noteUnused([...path, key]);
    }
  }

  /** If `work` finds a problem, its problems and notes are discarded, and `onProblem` gets the first problem. */
  attempt<Result>(work: () => Result, onProblem: (problem: Problem) => void): Result | null {
    const [problems, notes] = [this.#problems.length, this.#notes.length];
    const result = work();
    const [problem] = this.#problems.splice(problems);
    if (problem === undefined) return result;
    this.#notes.splice(notes);
    onProblem(problem);
    return null;
  }

  /** `compose.yaml:12:7` */
  placeOf(path: Path): string {
    const { file, line, column } = locate(this.#root, { path, message: "", at: "key" });
    return `${file}:${line}:${column}`;
  }

  scopeOf(path: Path): Scope {
    return nearest(this.#root, path).scope;
  }

  /** The absolute path of a file or folder that is named at `path`. */
  resolve(name: string, path: Path): string {
    return resolve(this.scopeOf(path).folder, name.replace(/^~(?=\/|$)/, homedir));
  }

  bytes(size: unknown, path: Path): number {
    const bytes = readBytes(size);
    if (bytes === null)
      this.refuse(path, `${path.at(-1)}: expected a size such as 512m, got ${size}`);
    return bytes ?? 0;
  }

  /** The names in a part of the file, without extensions (`x-...`). */
  names(...path: Path): string[] {
    return [...entriesIn(treeAt(this.#root, path)).keys()].filter((name) => !name.startsWith("x-"));
  }

  /** A part of the file with its variables substituted. Unset variables are reported. */
  read(...path: Path): unknown {
    return plain(treeAt(this.#root, path), (scalar, at) => this.#fill(scalar, at), path);
  }

  /** A variable of the user's environment or of `.env`. */
  variable(name: string): string | undefined {
    if (name === "PWD") return this.folder;
    const value = this.#lookUp(name);
    if (value !== undefined) this.used.set(name, value);
    return value;
  }

  /** A name without a value takes the value of that variable, or is left out. */
  withValues(pairs: Pairs, path: Path): Readonly<Record<string, string>> {
    const lookUp: Variables = (name) => this.scopeOf([...path, name]).variables(name);
    const filled = Object.entries(mapValues(pairs, (value, name) => value ?? lookUp(name)));
    return Object.fromEntries(
      filled.filter((pair): pair is [string, string] => pair[1] !== undefined),
    );
  }

  /** An absolute or home-relative path belongs to the machine, so a copy of that file would not be found. */
  addPart(name: string, path: Path, part: Omit<SystemPart, "path">): void {
    if (/^[/~]/.test(name) && !(name + sep).startsWith(this.folder + sep)) return;
    this.parts.push({ ...part, path: this.resolve(name, path) });
  }

  /** Reads a file that the Compose file names. Reports a problem and returns null if it is unreadable. */
  readNamed(name: string, path: Path, part: Pick<SystemPart, "holds">): Buffer | null {
    this.addPart(name, path, part);
    try {
      return readFileSync(this.resolve(name, path));
    } catch (error) {
      const key = path.findLast((step) => typeof step === "string");
      this.refuse(path, `${key}: cannot read ${name}: ${messageOf(error)}`);
      return null;
    }
  }

  /** A part of the file as it is written, without filling in variables. */
  peek(...path: Path): unknown {
    return plain(treeAt(this.#root, path));
  }

  /** Reports a `VariableError` of `work` at `path`, and then returns null. */
  trying<Result>(work: () => Result, path: Path): Result | null {
    try {
      return work();
    } catch (error) {
      if (!(error instanceof VariableError)) throw error;
      const lacksFile =
        error instanceof UnsetVariableError &&
        !existsSync(join(this.scopeOf(path).project, ".env"));
      const message = `${error.message}${lacksFile ? " (that file does not exist)" : ""}`;
      this.#problems.push(locate(this.#root, { path, message }));
      return null;
    }
  }

  #fill({ value, scope, problems = [] }: Tree, path: Path): unknown {
    this.#problems.push(...problems);
    if (value instanceof UnquotedDate) {
      const message =
        "Whitewater passes an unquoted date unchanged, but Compose reformats it. Put it in quotes";
      this.note(path, message);
      return value.text;
    }
    if (typeof value === "string") {
      const text = this.trying(() => fillVariables(value, scope.variables), path);
      const key = path.slice(2).join(".");
      const isBoolean =
        path[0] === "services"
          ? booleanPath.test(key)
          : path[0] === "networks" && key === "internal";
      if (!isBoolean) return text ?? "";
      if (text !== null && !/^(true|false|y|yes|n|no|on|off)$/i.test(text)) {
        this.refuse(path, `${path.at(-1)}: expected true or false, got "${text}"`);
      }
      return /^(true|y|yes|on)$/i.test(text ?? "");
    }
    return value;
  }

  /** The environment takes precedence over `.env`. */
  #readVariables(): Variables {
    const outside: Variables = (name) => environment()[name];
    const file = join(this.folder, ".env");
    const written = this.trying(
      () => readEnvFile(existsSync(file) ? readFileSync(file, "utf8") : "", outside),
      [],
    );
    return (name) => outside(name) ?? written?.get(name);
  }

  /** The variable takes precedence over the file's `name`, and that over the name of the folder. */
  #addProjectName(files: readonly Tree[]): void {
    const others = this.#lookUp;
    const written = String(
      files.map((file) => treeAt(file, ["name"])?.value).findLast(Boolean) ?? "",
    );
    const named = (): string | null => this.trying(() => fillVariables(written, others), ["name"]);
    // Only on demand: an unset variable in a name that nothing uses does no harm.
    this.#lookUp = (name) =>
      name === "COMPOSE_PROJECT_NAME"
        ? (others(name) || named() || basename(this.folder))
            .toLowerCase()
            .replaceAll(/[^a-z0-9_-]/g, "")
            .replace(/^[_-]+/, "")
        : others(name);
  }
}

/** A list of `NAME=VALUE`, or a mapping. */
export function pairsOf(written: unknown): Pairs {
  const pairs = Array.isArray(written)
    ? written.map((pair) => /^([^=]*)(?:=([\s\S]*))?$/.exec(String(pair))?.slice(1) ?? [])
    : Object.entries(mappingIn(written));
  return Object.fromEntries(
    pairs.map(([name, value]) => [name, value == null ? null : String(value)]),
  );
}

/** Many services repeat the same key. Its message is reported at the first line, and lists the other lines. */
function oncePerMessage(all: readonly Problem[]): Problem[] {
  const sorted = all.toSorted((a, b) => a.file.localeCompare(b.file) || a.line - b.line);
  const byMessage = Map.groupBy(sorted, ({ file, message }) => `${file} ${message}`);
  return [...byMessage.values()].flatMap((same) => {
    const [, ...lines] = new Set(same.map(({ line }) => line));
    const also =
      lines.length === 0 ? "" : ` (also line${lines.length > 1 ? "s" : ""} ${lines.join(", ")})`;
    return same.slice(0, 1).map((first) => ({ ...first, message: first.message + also }));
  });
}
