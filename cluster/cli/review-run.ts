import { existsSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { createInterface } from "node:readline";
import { throwIfAny } from "../../workloads/src/yaml/workload-error.ts";
import { mappingIn } from "../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../interfaces/errors.ts";
import { isStoredRun } from "../run/prepare/read-stored-run.ts";
import { findArchivedSystem } from "../systems/archive/archived-system.ts";
import { describeCode, storedCode } from "../systems/archive/stored-checks.ts";
import { isTrustedRun, trustRun } from "../systems/archive/trusted-runs.ts";
import { readExtended } from "../systems/merge-files.ts";

/** Keys that start nothing unless they hold an expression. Every other key is shown, including any added later. */
const inertKeys: ReadonlySet<string> = new Set(
  `system summary port data model consistency delivery order survives failover restartAll timeouts
   headers operations leader fail tryNextNode`.split(/\s+/),
);

export const trustFlag = [
  "--trust",
  "run the commands in a run folder from another machine without asking for confirmation",
] as const;

type Reviewer = {
  readonly warn: (text: string) => void;
  /** Absent without a terminal: the folder is then refused. */
  readonly ask?: (question: string) => Promise<boolean>;
};

/**
 * Shows what a run folder from another machine would execute. Call it before the system is read, because reading
 * evaluates expressions. Throws an `InputError` unless the user confirms.
 */
export async function reviewRun(name: string, reviewer: Reviewer, nemesis = ""): Promise<void> {
  await reviewFolder(name, reviewer);
  // The schedule of another run brings that run's custom faults.
  const other = dirname(resolve(nemesis));
  if (basename(nemesis) !== "schedule.yaml" || other === resolve(name)) return;
  if (storedCode(other).some((code) => "fault" in code)) await reviewFolder(other, reviewer);
}

async function reviewFolder(name: string, { warn, ask }: Reviewer): Promise<void> {
  if (!isStoredRun(name)) return;
  const { file, otherImage } = findArchivedSystem(name);
  const checks = storedCode(name);
  const hasSystem = existsSync(file);
  if ((!hasSystem && checks.length === 0) || (await isTrustedRun(name))) return;
  warn(
    [
      `warning: ${name} was not written on this machine, or was moved or changed since.`,
      ...(hasSystem
        ? [
            `Running it executes these commands and JavaScript expressions from ${file}:`,
            ...systemLines(file, otherImage),
          ]
        : []),
      ...(checks.length > 0 ? ["Running it executes these custom checks and faults:"] : []),
      ...checks.map((check) => `  ${describeCode(check)}`),
      "They run with your permissions, and can use any file in that folder.",
    ].join("\n"),
  );
  if (ask === undefined)
    throw new InputError(
      `${name} was not run, because it comes from elsewhere. If you trust it, pass --trust, or set \`trust\` in the JavaScript API`,
    );
  if (!(await ask("Run them?"))) throw new InputError(`${name} was not run: you did not confirm`);
  await trustRun(name);
}

/** Like `reviewRun`, and asks for confirmation if there is a terminal. */
export function reviewOnTerminal(
  name: string,
  warn: Reviewer["warn"],
  signal: AbortSignal,
  nemesis?: string,
): Promise<void> {
  const isTerminal = process.stdin.isTTY && process.stderr.isTTY;
  const ask = (text: string) => confirm(text, signal);
  return reviewRun(name, { warn, ...(isTerminal && { ask }) }, nemesis);
}

/** Asks a yes-or-no question on the terminal. The end of the input, or an aborted signal, means no. */
async function confirm(question: string, signal: AbortSignal): Promise<boolean> {
  process.stderr.write(`${question} [y/N] `);
  // Not in raw mode, so that Ctrl-C stays a signal.
  const lines = createInterface({ input: process.stdin, terminal: false, signal });
  try {
    for await (const line of lines) return /^y(es)?$/i.test(line.trim());
    return false;
  } finally {
    lines.close();
  }
}

function systemLines(file: string, otherImage: string | null): string[] {
  const source = readExtended(file);
  throwIfAny(source.problems);
  const written = { ...mappingIn(source.value), ...(otherImage !== null && { image: otherImage }) };
  return Object.entries(written).flatMap(([key, value]) =>
    [...leavesOf(key, value)]
      .filter(({ text }) => !inertKeys.has(key) || text.includes("${"))
      .map(({ path, text }) => `  ${path}: ${text.trimEnd().replaceAll("\n", "\n    ")}`),
  );
}

function* leavesOf(path: string, value: unknown): Generator<{ path: string; text: string }> {
  if (typeof value === "string") yield { path, text: value };
  if (typeof value !== "object" || value === null) return;
  for (const [key, part] of Object.entries(value)) {
    // Keys can hold expressions too.
    if (key.includes("${")) yield { path, text: key };
    yield* leavesOf(`${path}.${key}`, part);
  }
}
