import { existsSync } from "node:fs";
import { mkdir, rmdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { codeOf, errorKind } from "../../run/execute/error-kind.ts";
import { findSavedLogs } from "../../run/lifecycle/saved/saved-logs.ts";
import { classifyExit } from "../../run/verdict/exits/classify-exit.ts";
import type { SystemFile } from "../../systems/system-file.ts";
import { formatError, logsLine } from "../terminal/errors.ts";
import { visiblePath } from "../terminal/output.ts";
import { deploymentFingerprint, stampOf, watchedFiles, withEditedFirst } from "./try-changes.ts";
import type { Booted, TryContext } from "./try-cluster.ts";

// The loop of `try --watch`. A stamp changes when a file is saved, which starts another attempt. A fingerprint changes only if an
// edit affects the nodes, which then boot again.

type Watch = TryContext & {
  readonly file: string;
  read(): SystemFile;
  boot(system: SystemFile, trial: TryContext): Promise<Booted>;
  /** Sends the requests, and prints the results. */
  attempt(system: SystemFile, booted: Booted, signal: AbortSignal): Promise<void>;
};

type Stamps = ReadonlyMap<string, string | null>;
type Version = {
  readonly system: SystemFile;
  readonly fingerprint: string;
  readonly stamps: Stamps;
};

/** One boot. It continues while edits change only the requests. */
type Boot = {
  readonly fingerprint: string;
  readonly booted: Promise<Booted>;
  /** Whether it was closed, or a node has exited. */
  isGone(): boolean;
  close(): Promise<void>;
};

/** Unlike file system events, polling also works on shared folders, and for a file that an editor replaces. */
const pollMs = 100;
const rereadMs = 500;
const waiting = "waiting for changes. Press Ctrl-C to stop.";

/** Tries the system after each change of its files, until the signal is aborted. A change cancels the attempt in progress. */
export async function watchSystem(watch: Watch): Promise<void> {
  let boot: Boot | undefined;
  let bootCount = 0;
  let previous: Version | undefined;
  try {
    for (;;) {
      const version = await untilValid(watch, previous);
      if (version === undefined) return;
      if (boot?.fingerprint !== version.fingerprint || boot.isGone()) {
        if (boot !== undefined) watch.output.note("starting the system again, with no data");
        await boot?.close();
        if (watch.signal.aborted) return;
        boot = startBoot(watch, version, ++bootCount);
      }
      const system = withEditedFirst(version.system, (previous ?? version).system);
      await attemptUntilChange(watch, { ...version, system }, boot);
      previous = version;
    }
  } finally {
    await boot?.close();
  }
}

/** Reads the system until it has no mistake, because a system with a mistake cannot list its files. Undefined if interrupted. */
async function untilValid(watch: Watch, previous?: Version): Promise<Version | undefined> {
  const { file, output, signal, runDir } = watch;
  for (let printed = ""; !signal.aborted; await sleep(rereadMs)) {
    // These come first, so that a file that is saved during the read counts as changed.
    const known = stampsOf(previous?.stamps.keys() ?? [resolve(file)]);
    try {
      const system = watch.read();
      const stamps = new Map([...stampsOf(watchedFiles(system)), ...known]);
      return { system, stamps, fingerprint: deploymentFingerprint(system, runDir) };
    } catch (error) {
      const isWrongName = previous === undefined && printed === "" && !existsSync(file);
      if (isWrongName || errorKind(error) === "ourBug") throw error;
      const text = `${formatError(error)}\n${waiting}`;
      if (text !== printed) output.warn(text);
      printed = text;
    }
  }
  return undefined;
}

function startBoot(watch: Watch, { system, fingerprint }: Version, number: number): Boot {
  const { output } = watch;
  const [run, runDir] = [`${watch.run}-${number}`, join(watch.runDir, `boot-${number}`)];
  const closing = new AbortController();
  const signal = AbortSignal.any([watch.signal, closing.signal]);
  let running: Booted | undefined;
  const booted = mkdir(runDir, { recursive: true }).then(async () => {
    running = await watch.boot(system, { run, runDir, output, signal });
    return running;
  });
  return {
    fingerprint,
    booted,
    isGone: () =>
      closing.signal.aborted ||
      (running?.cluster.unexpectedExits() ?? []).some(
        (exit) => classifyExit(exit).blame !== "nobody",
      ),
    async close() {
      if (closing.signal.aborted) return;
      closing.abort();
      // A boot that fails removes its own nodes.
      await Promise.allSettled([booted]);
      await running?.close();
      const logs = findSavedLogs(runDir);
      if (logs !== null) output.say(logsLine(logs));
      else await rmdir(runDir).catch(() => undefined); // Only an empty folder is removed.
    },
  };
}

async function attemptUntilChange(watch: Watch, { system, stamps }: Version, boot: Boot) {
  const { output } = watch;
  const over = new AbortController();
  const signal = AbortSignal.any([watch.signal, over.signal]);
  const changed = untilChanged(stamps, signal).finally(() => over.abort());
  let booted: Booted | undefined;
  try {
    booted = await Promise.race([boot.booted, changed.then(() => undefined)]);
    if (booted !== undefined) await watch.attempt(system, booted, signal);
  } catch (error) {
    if (!signal.aborted) output.warn(formatError(error));
    if (booted === undefined || codeOf(error) === "E_NODE_EXITED")
      await boot.close().catch((failure: unknown) => output.warn(formatError(failure)));
  }
  if (!signal.aborted) output.note(waiting);
  const files = await changed;
  if (files.length > 0) output.note(`\n${files.map(visiblePath).join(", ")} changed`);
}

/** Returns the changed files once they have come to rest, because an editor may save in several steps. Empty if aborted. */
async function untilChanged(before: Stamps, signal: AbortSignal): Promise<string[]> {
  for (let last = before; !signal.aborted; await sleep(pollMs)) {
    const now = stampsOf(before.keys());
    const changed = [...now.keys()].filter((path) => now.get(path) !== before.get(path));
    if (changed.length > 0 && isDeepStrictEqual(now, last)) return changed;
    last = now;
  }
  return [];
}

function stampsOf(paths: Iterable<string>): Stamps {
  return new Map([...paths].map((path) => [path, stampOf(path)]));
}
