import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { execa } from "execa";
import type { Test } from "tap";
import { parse } from "yaml";
import { readResult } from "../../../reports/store/run-folder.ts";
import { shellCommand, shellWord } from "../../../reports/wording/pasteable.ts";
import { kindsOf } from "../../campaign/diagnose/finding.ts";
import { historyDifference } from "../../campaign/diagnose/repro-exact.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";

// Acts as a user who pastes every command that Whitewater prints or writes into a shell.

/** A working directory outside the checkout. */
export type Desk = {
  readonly folder: string;
  /** Runs a line in `sh`. `variables` are exported. */
  sh(line: string, variables?: object): Promise<{ code: number | undefined; printed: string }>;
};

export type Expectation = {
  /** The finding of each run. Timing may choose among several, except in the simulator. */
  readonly finding: RegExp;
  /** The variables that the user has exported. */
  readonly variables?: object;
  /** Flags that shorten a subcommand. Null leaves the subcommand out. */
  readonly limits?: Readonly<Record<string, string | null>>;
  /** Replaces the placeholder of `bisect`. */
  readonly images?: string;
  /** Selects the commands to run. Default: all. */
  readonly only?: RegExp;
  /** Returns the commands that a page shows. Default: those that it shows without scripts. */
  readonly readPage?: (file: string) => Promise<string[]>;
};

const variable = String.raw`\w+=(?:"[^"]*"|'[^']*'|[^\s"']*) `;
const start = String.raw`(?:npx whitewater|node \S+whitewater\.mjs'?|whitewater)`;
const commandLine = new RegExp(String.raw`(?<=^|\s)(?:${variable})*${start} ([a-z]+)\b.*`);
const entities = {
  "&lt;": "<",
  "&gt;": ">",
  "&quot;": '"',
  "&apos;": "'",
  "&#39;": "'",
  "&amp;": "&",
};
/** The exit code of each subcommand that works. The default is 0. */
const exitCodes: Readonly<Record<string, number>> = { run: 1, lab: 1, sim: 1, repro: 1, check: 1 };

export function openDesk(t: Test, files: Readonly<Record<string, string>> = {}): Desk {
  const top = mkdtempSync(join(tmpdir(), "whitewater-commands-"));
  t.teardown(() => rmSync(top, { recursive: true, force: true }));
  const [folder, bin] = [join(top, "my desk"), join(top, "bin")];
  for (const path of [folder, bin]) mkdirSync(path);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const launcher = shellCommand([
    process.execPath,
    join(projectRoot, "cluster/cli/whitewater.mjs"),
  ]);
  // Outside a project, the real npx would look for the package in the registry.
  for (const [name, script] of Object.entries({ whitewater: `${launcher} "$@"`, npx: '"$@"' }))
    writeFileSync(join(bin, name), `#!/bin/sh\nexec ${script}\n`, { mode: 0o755 });
  const own = { NODE_OPTIONS: "", PATH: `${bin}:${process.env["PATH"]}`, XDG_STATE_HOME: top };
  return {
    folder,
    async sh(line, variables) {
      const options = {
        cwd: folder,
        env: { ...own, ...variables },
        all: true,
        reject: false,
      } as const;
      const { exitCode: code, all } = await execa("sh", ["-c", line], options);
      return { code, printed: all };
    },
  };
}

/**
 * Runs each command in `printed` and in the desk's files, and then those that these commands print or write. A command that
 * reproduces a run must give that run's inputs, verdict and finding. Returns the commands.
 */
export async function followCommands(
  t: Test,
  desk: Desk,
  printed: string,
  expected: Expectation,
): Promise<string[]> {
  const { limits = {}, only = /./, images = "", variables } = expected;
  const [done, outputs] = [new Set<string>(), [printed]];
  for (;;) {
    const all = await collect(desk.folder, outputs, expected);
    const due = [...all.keys()].filter((line) => {
      const name = subcommandOf(line);
      // Diagnosing a run that `repro` kept would keep another one, without end.
      const isEndless = name !== "run" && line.includes("-repro");
      return !done.has(line) && !isEndless && only.test(line) && limits[name] !== null;
    });
    // The other commands change a run's folder.
    const line = due.find((one) => subcommandOf(one) === "run") ?? due[0];
    if (line === undefined) return [...done];
    done.add(line);
    const name = subcommandOf(line);
    const typed = `${line.replace("OLD,...,NEW", images)} ${limits[name] ?? ""}`;
    const end = await desk.sh(typed, variables);
    const [, shown] = /^running with seed \d+ in (.*)$/m.exec(end.printed) ?? [];
    const owner = all.get(line);
    if (!t.equal(end.code, exitCodes[name] ?? 0, line, end)) return [...done];
    const runDir = shown && resolve(desk.folder, shown);
    if (runDir) t.match(kindsOf(await readResult(runDir))[0], expected.finding);
    if (runDir && owner) await compareRuns(t, owner, runDir);
    // Each new run would print further commands.
    if (runDir && !line.includes(" --out ")) rmSync(runDir, { recursive: true });
    else if (name !== "lab") outputs.push(end.printed);
  }
}

function subcommandOf(line: string): string {
  return commandLine.exec(line)?.[1] ?? "";
}

/** Maps each command to the folder of the run whose files have it, if there is one. */
async function collect(folder: string, outputs: readonly string[], { readPage }: Expectation) {
  const found = new Map<string, string | undefined>();
  const add = (pieces: readonly string[], owner?: string): void => {
    for (const piece of pieces.flatMap((one) => one.split(/[\n`]/))) {
      const [line] = commandLine.exec(piece) ?? [];
      if (line !== undefined) found.set(line, found.get(line) ?? owner);
    }
  };
  for (const output of outputs) add(output.split("\n").flatMap(stringsOrLine));
  for (const name of readdirSync(folder, { recursive: true, encoding: "utf8" }).sort()) {
    const file = join(folder, name);
    // The command of a shrink belongs to the shrunk run.
    const runDir = join(dirname(file), name.endsWith("shrink.json") ? "shrunk" : "");
    const owner = existsSync(join(runDir, "result.json")) ? runDir : undefined;
    add(await (readPage && name.endsWith(".html") ? readPage(file) : piecesOf(file)), owner);
  }
  return found;
}

function piecesOf(file: string): string[] {
  const read = () => readFileSync(file, "utf8");
  const unescaped = (text = "") =>
    Object.entries(entities).reduce((rest, [from, to]) => rest.replaceAll(from, to), text);
  const matches = (text: string, pattern: RegExp) =>
    [...text.matchAll(pattern)].map(([, inner]) => unescaped(inner));
  if (file.endsWith(".json")) return stringsOrLine(read());
  if (file.endsWith(".xml")) return matches(read(), /="([^"]*)"/g);
  if (file.endsWith(".html"))
    return matches(read().replace(/<script.*?<\/script>/gs, ""), /<code>([^<]*)</g);
  if (/shrunk(\/workload)?\.yaml$/.test(file))
    return [read().replace("THIS_FILE", shellWord(file))];
  // A bug report's commands are for the unpacked archive, and have their own tests.
  return basename(file) === "report.md" ? [read()] : [];
}

/** The strings in a JSON value, or otherwise the text itself. */
function stringsOrLine(text: string): string[] {
  const strings: string[] = [];
  try {
    JSON.parse(text, (_, value) => typeof value === "string" && strings.push(value));
    return strings;
  } catch {
    // One line of indented JSON.
    const [, quoted] = /^\s*"\w+": (".*"),?$/.exec(text) ?? [];
    return [quoted === undefined ? text : JSON.parse(quoted)];
  }
}

async function compareRuns(t: Test, original: string, repeat: string): Promise<void> {
  const factsOf = async (runDir: string) => {
    const result = await readResult(runDir);
    const { verdict, seed, driver, bug, variant, nodes, provenance } = result;
    const { duration, clients, rate, keys, nemesis } = parse(
      readFileSync(join(runDir, "workload.yaml"), "utf8"),
    );
    const workload = {
      duration,
      clients,
      rate,
      keys: keys?.count,
      faults: nemesis?.faults?.length ?? 0,
    };
    const finding = driver === "sim" ? kindsOf(result) : null;
    const image = provenance["image of the nodes"];
    return { verdict, finding, seed, driver, bug, variant, nodes, image, workload };
  };
  const facts = await factsOf(original);
  t.strictSame(await factsOf(repeat), facts, `it repeats ${basename(original)}`);
  if (facts.driver === "sim") t.equal(await historyDifference(original, repeat), null);
}
