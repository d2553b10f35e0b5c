import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, resolve, sep } from "node:path";
import { messageOf } from "porcupine-ts";
import type { Path } from "../../../workloads/yaml/diagnostic.ts";
import type { Problem } from "../../../workloads/yaml/workload-error.ts";
import { isMapping, type Mapping, mappingIn } from "../../../workloads/yaml/yaml-source.ts";
import { mapValues } from "../../interfaces/callbacks.ts";
import { readBytes } from "../../interfaces/sizes.ts";
import type { SystemPart } from "../system.ts";
import { parseComposeYaml, UnquotedDate } from "./compose-yaml.ts";
import {
  fillVariables,
  UnsetVariableError,
  VariableError,
  type Variables,
} from "./fill-variables.ts";
import { readEnvFile } from "./read-env-file.ts";

/** Null: the name has no value. */
type Pairs = Readonly<Record<string, string | null>>;

/** The paths in a service at which Compose converts a string, such as the value of a variable, to a boolean. */
const booleanPath =
  /^(init|privileged|use_api_socket|healthcheck\.disable|volumes\.\d+\.(read_only|volume\.nocopy)|(env_file|depends_on)\..+\.required)$/;

/** A Compose file and its problems. Variables are substituted as each part is read. */
export class ComposeSource {
  readonly folder: string;
  /** The file, and the other files that were read or must be copied for it. */
  readonly parts: SystemPart[];
  /** The variables that were looked up and had a value. */
  readonly used: Map<string, string> = new Map();
  /** Whether this is the copy stored with a run. */
  readonly isKept: boolean;
  readonly #root: Mapping;
  readonly #locate: ReturnType<typeof parseComposeYaml>["locate"];
  readonly #problems: Problem[] = [];
  readonly #notes: Problem[] = [];
  #lookUp: Variables;

  /** For a copy stored with a run, `kept` holds that run's variables. */
  constructor(file: string, text: string, kept?: ReadonlyMap<string, string>) {
    const source = parseComposeYaml(file, text);
    this.folder = dirname(resolve(file));
    this.parts = [{ path: resolve(file), holds: "yaml" }];
    this.isKept = kept !== undefined;
    this.#root = mappingIn(source.value);
    this.#locate = source.locate;
    this.#lookUp = kept === undefined ? this.#readVariables() : (name) => kept.get(name);
    if (kept === undefined) this.#addProjectName();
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
    this.#problems.push(this.#locate({ path, message, at: "key" }));
  }

  note(path: Path, message: string): void {
    this.#notes.push(this.#locate({ path, message, at: "key" }));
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
    const { file, line, column } = this.#locate({ path, message: "", at: "key" });
    return `${file}:${line}:${column}`;
  }

  /** The absolute path of a file or folder that the Compose file names. */
  resolve(name: string): string {
    return resolve(this.folder, name.replace(/^~(?=\/|$)/, homedir));
  }

  bytes(size: unknown, path: Path): number {
    const bytes = readBytes(size);
    if (bytes === null)
      this.refuse(path, `${path.at(-1)}: expected a size such as 512m, got ${size}`);
    return bytes ?? 0;
  }

  /** The names in a part of the file, without extensions (`x-...`). */
  names(...path: Path): string[] {
    return Object.keys(mappingIn(this.peek(...path))).filter((name) => !name.startsWith("x-"));
  }

  /** A part of the file with its variables substituted. Unset variables are reported. */
  read(...path: Path): unknown {
    return this.#fill(this.peek(...path), path);
  }

  /** A variable of the user's environment or of `.env`. */
  variable(name: string): string | undefined {
    if (name === "PWD") return this.folder;
    const value = this.#lookUp(name);
    if (value !== undefined) this.used.set(name, value);
    return value;
  }

  /** A name without a value takes the value of that variable, or is left out. */
  withValues(pairs: Pairs): Readonly<Record<string, string>> {
    const filled = Object.entries(mapValues(pairs, (value, name) => value ?? this.variable(name)));
    return Object.fromEntries(
      filled.filter((pair): pair is [string, string] => pair[1] !== undefined),
    );
  }

  /** An absolute or home-relative path belongs to the machine, so a copy of that file would not be found. */
  addPart(name: string, part: Omit<SystemPart, "path">): void {
    if (/^[/~]/.test(name) && !(name + sep).startsWith(this.folder + sep)) return;
    this.parts.push({ ...part, path: resolve(this.folder, name) });
  }

  /** Reads a file that the Compose file names. Reports a problem and returns null if it is unreadable. */
  readNamed(name: string, path: Path, part: Pick<SystemPart, "holds">): Buffer | null {
    this.addPart(name, part);
    try {
      return readFileSync(this.resolve(name));
    } catch (error) {
      const key = path.findLast((step) => typeof step === "string");
      this.refuse(path, `${key}: cannot read ${name}: ${messageOf(error)}`);
      return null;
    }
  }

  /** A part of the file as it is written, without filling in variables. */
  peek(...path: Path): unknown {
    return path.reduce<unknown>((value, step) => {
      return typeof value === "object" && value !== null ? (value as Mapping)[step] : undefined;
    }, this.#root);
  }

  /** Reports a `VariableError` of `work` at `path`, and then returns null. */
  trying<Result>(work: () => Result, path: Path): Result | null {
    try {
      return work();
    } catch (error) {
      if (!(error instanceof VariableError)) throw error;
      const lacksFile =
        error instanceof UnsetVariableError && !existsSync(join(this.folder, ".env"));
      const message = `${error.message}${lacksFile ? " (that file does not exist)" : ""}`;
      this.#problems.push(this.#locate({ path, message }));
      return null;
    }
  }

  #fill(value: unknown, path: Path): unknown {
    if (value instanceof UnquotedDate) {
      const message =
        "Whitewater passes an unquoted date unchanged, but Compose reformats it. Put it in quotes";
      this.note(path, message);
      return value.text;
    }
    if (typeof value === "string") {
      const text = this.trying(() => fillVariables(value, (name) => this.variable(name)), path);
      const isBoolean = path[0] === "services" && booleanPath.test(path.slice(2).join("."));
      if (!isBoolean) return text ?? "";
      if (text !== null && !/^(true|false|y|yes|n|no|on|off)$/i.test(text)) {
        this.refuse(path, `${path.at(-1)}: expected true or false, got "${text}"`);
      }
      return /^(true|y|yes|on)$/i.test(text ?? "");
    }
    if (Array.isArray(value)) return value.map((part, at) => this.#fill(part, [...path, at]));
    if (!isMapping(value)) return value;
    return mapValues(value, (part, key) => this.#fill(part, [...path, key]));
  }

  /** The environment takes precedence over `.env`. */
  #readVariables(): Variables {
    const outside: Variables = (name) => process.env[name];
    const file = join(this.folder, ".env");
    const written = this.trying(
      () => readEnvFile(existsSync(file) ? readFileSync(file, "utf8") : "", outside),
      [],
    );
    return (name) => outside(name) ?? written?.get(name);
  }

  /** The variable takes precedence over the file's `name`, and that over the name of the folder. */
  #addProjectName(): void {
    const others = this.#lookUp;
    const written = String(this.peek("name") ?? "");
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
  const byMessage = new Map<string, Problem[]>();
  for (const one of all.toSorted((a, b) => a.line - b.line)) {
    byMessage.set(one.message, [...(byMessage.get(one.message) ?? []), one]);
  }
  return [...byMessage.values()].flatMap((same) => {
    const [, ...lines] = new Set(same.map(({ line }) => line));
    const also =
      lines.length === 0 ? "" : ` (also line${lines.length > 1 ? "s" : ""} ${lines.join(", ")})`;
    return same.slice(0, 1).map((first) => ({ ...first, message: first.message + also }));
  });
}
