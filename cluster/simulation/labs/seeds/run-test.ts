import { createHash } from "node:crypto";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { DataDirectory, DataFile, dataPath } from "../../guests/data-directory.ts";
import type { Ending } from "../../guests/guest.ts";
import { abortMessage } from "../../guests/wasi/go-runtime.ts";
import { OpenFiles } from "../../guests/wasi/open-files.ts";
import type { Time } from "../../guests/wasi/process-clock.ts";
import { refuse } from "../../guests/wasi/stop.ts";
import { type Program, WasiProcess } from "../../guests/wasi/wasi-process.ts";
import { finishesWithin } from "../../guests/watchdog.ts";

/** One execution of a test binary. */
export type TestJob = {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly seed: string;
  /** The limit in real time. */
  readonly timeoutMs: number;
};

export type TestRun = {
  readonly ending: Ending;
  /** The end of standard output and standard error, in the order of writing. */
  readonly output: string;
  /** Covers the whole output and the final time. */
  readonly hash: string;
  readonly virtualSeconds: number;
  /** What the test left in its working and temporary folders, such as the course's visualization. */
  readonly files: ReadonlyMap<string, Uint8Array>;
};

export const stoppedLine = "Whitewater stopped the test. These are its goroutines:";
const outputBytesMax = 32 * 2 ** 20;
/** Real timers are about this late. The goroutines whose timers expire meanwhile then compete with each other. */
const latenessNsMax = 1_000_000;
const stacksMsMax = 10_000;
const dayMs = 86_400_000;

/**
 * Runs a Go test binary in virtual time, for `whitewater lab --seeds`. It is the only program, so a wait just moves the clock.
 */
export function runTest(program: Program, job: TestJob): TestRun {
  const rng = createRng(job.seed).fork("timers");
  const startMs = Date.UTC(2025, 0) + rng.int(0, dayMs);
  const timeAt = (nowNs: number): Time => ({ nowNs, wallMs: startMs + nowNs / 1e6 });
  const hash = createHash("sha256");
  const output = new DataFile();
  const data = new DataDirectory();
  const files = new OpenFiles(data, program.isGo, (_, bytes) => {
    hash.update(bytes);
    output.write(output.size, bytes);
    if (output.size < 2 * outputBytesMax) return;
    output.write(0, output.read(output.size - outputBytesMax));
    output.resize(outputBytesMax);
  });
  // Waking another thread is what limits a real loop of RPCs.
  const launch = { ...program, ...job, handOverNs: 20_000, busyNsMax: Number.POSITIVE_INFINITY };
  const test = new WasiProcess(launch, files, ({ dueNs }) =>
    Number.isFinite(dueNs) ? timeAt(dueNs + rng.int(0, latenessNsMax)) : refuse("standard input"),
  );
  const ending = runWithin(test, timeAt(0), job.timeoutMs);
  return {
    ending,
    output: output.read().toString().replace(abortMessage, stoppedLine),
    hash: hash.update(String(test.clock.nowNs)).digest("hex"),
    virtualSeconds: test.clock.nowNs / 1e9,
    files: new Map([...filesIn(data, dataPath), ...filesIn(data, "/tmp")]),
  };
}

/** A test that runs out of real time prints its stacks. The watchdog ends it if that fails. */
function runWithin(test: WasiProcess, start: Time, timeoutMs: number): Ending {
  const endMs = performance.now() + timeoutMs;
  let ending: Ending = { kind: "watchdog", afterMs: timeoutMs };
  let isLate = false;
  if (test.go) test.go.shouldAbort = () => (isLate = performance.now() > endMs);
  finishesWithin(timeoutMs + stacksMsMax, () => {
    // A process that can block never stops to wait.
    const own = test.step(start) as Ending;
    if (!isLate) ending = own;
  });
  return ending;
}

function* filesIn(data: DataDirectory, path: string): Generator<[string, Uint8Array]> {
  const entry = data.find(path);
  if (entry instanceof DataFile) yield [path, entry.read()];
  else for (const name of entry?.keys() ?? []) yield* filesIn(data, `${path}/${name}`);
}
