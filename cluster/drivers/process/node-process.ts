import { closeSync, fstatSync, openSync, readSync, statSync } from "node:fs";
import { readFile, statfs } from "node:fs/promises";
import { tmpdir } from "node:os";
import { execa } from "execa";
import type { LocalProgram } from "../../interfaces/container.ts";
import { ClusterError } from "../../interfaces/errors.ts";
import { type ProcessExit, processExit } from "../../interfaces/exits.ts";
import { type NodeCommand, type NodeLaunch, nodeFiles } from "../../interfaces/node-launch.ts";
import { signalGroup } from "../../interfaces/utilities/signal-group.ts";
import type { OutputSink } from "../node-output.ts";
import { readTail } from "../read-tail.ts";
import type { Creation } from "../real-cluster.ts";
import { type RealNode, terminateWithinMs } from "../real-node.ts";

export type NodeProcess = RealNode & {
  /** Whether the node could respond now. */
  isRunning(): boolean;
  /** Lets the process outlive this one, until the listener on `socket` is gone. */
  leave(socket: string): void;
};

type Incarnation = {
  readonly child: Child;
  readonly pid: number;
  readonly ended: Promise<unknown>;
  isPaused: boolean;
  isKilled: boolean;
};

export function createNodeProcess({
  launch,
  program,
  onChange,
  onExit,
  onStart,
  watchOutput,
}: Pick<Creation, "onExit" | "onStart" | "watchOutput"> & {
  readonly launch: Pick<NodeLaunch, "node" | "originNs" | "folder">;
  readonly program: LocalProgram;
  /** Called when a process starts or exits. */
  readonly onChange: () => void;
}): NodeProcess {
  const { node, originNs } = launch;
  const files = nodeFiles(launch.folder);
  let current: Incarnation | null = null;
  let clock = { offsetMs: 0, rate: 1, setAtMs: 0 };

  async function start(): Promise<void> {
    if (current !== null) return;
    const unfollow = watchOutput && followFile(files.log, watchOutput(node));
    const readLog = readerFromNow(files.log);
    const child = spawnNode(program, files.log);
    const { pid } = child;
    if (pid === undefined) {
      unfollow?.();
      const { cause } = await child;
      const message = `cannot start the process of ${node}: ${String(cause)}`;
      throw new ClusterError("E_NODE_EXITED", message, { node }, { cause });
    }
    const ended = new Promise((resolve) => child.nodeChildProcess.once("exit", resolve));
    const incarnation: Incarnation = { child, pid, ended, isPaused: false, isKilled: false };
    current = incarnation;
    child.nodeChildProcess.on("exit", async (code, signal) => {
      current = null;
      unfollow?.();
      onChange();
      if (incarnation.isKilled) return;
      const atNs = Number(process.hrtime.bigint()) - originNs;
      const exit = processExit({ node, atNs, ending: { code, signal }, log: await readLog() });
      onExit(await withDisk(exit, launch.folder));
    });
    // Writing to a node that has exited fails. Its exit is reported instead.
    child.stdin.on("error", () => undefined);
    onChange();
    onStart(node);
    if (clock.offsetMs !== 0 || clock.rate !== 1) void sendClock();
  }

  async function kill(): Promise<void> {
    if (current === null) return;
    current.isKilled = true;
    if (program.isGroup) signalGroup(current.pid, "SIGKILL");
    else current.child.kill("SIGKILL");
    await current.ended;
  }

  async function terminate(): Promise<void> {
    if (current === null) return;
    const { child, ended } = current;
    current.isKilled = true;
    child.kill("SIGTERM");
    const timer = setTimeout(() => child.kill("SIGKILL"), terminateWithinMs);
    await ended;
    clearTimeout(timer);
  }

  async function setPaused(isPaused: boolean): Promise<void> {
    if (current === null || current.isPaused === isPaused) return;
    current.isPaused = isPaused;
    current.child.kill(isPaused ? "SIGSTOP" : "SIGCONT");
  }

  async function sendClock(): Promise<void> {
    // The drift since the clock was set is added to the offset of a restarted process.
    const { rate, setAtMs } = clock;
    const offsetMs = clock.offsetMs + (performance.now() - setAtMs) * (rate - 1);
    const line = `${JSON.stringify({ clock: { offsetMs, rate } } satisfies NodeCommand)}\n`;
    // A node that exits meanwhile gets the setting again when it restarts.
    await new Promise((resolve) => current?.child.stdin.write(line, resolve) ?? resolve(null));
  }

  return {
    start,
    kill,
    terminate,
    pause: () => setPaused(true),
    resume: () => setPaused(false),
    setClock(setting) {
      clock = { ...setting, setAtMs: performance.now() };
      return sendClock();
    },
    pid: () => current?.pid ?? null,
    state: () => stateOf(current),
    isRunning: () => current !== null && !current.isPaused,
    leave(socket) {
      const line = `${JSON.stringify({ stayWith: socket } satisfies NodeCommand)}\n`;
      current?.child.stdin.end(line);
      current?.child.nodeChildProcess.unref();
    },
    read: (file, bytesMax) => readTail(files[file], bytesMax),
  };
}

/** Returns a function that reads what the log has gained, so that no crash gets the name of an earlier one. */
function readerFromNow(log: string): () => Promise<string> {
  const size = (): number => statSync(log, { throwIfNoEntry: false })?.size ?? 0;
  // `readTail` skips the first line, so start at the newline before.
  const from = size() - 1;
  return () => readTail(log, Math.min(size() - from, 2 ** 20)).then(String, String);
}

/** A process that cannot write its output also cannot say so. */
async function withDisk(exit: ProcessExit, folder: string): Promise<ProcessExit> {
  const space = await statfs(folder).catch(() => null);
  if (!space?.blocks || space.bavail * space.bsize >= 2 ** 20) return exit;
  const reason = `${exit.reason}, while the disk of ${tmpdir()} was full. Free some space, or set TMPDIR`;
  return { ...exit, reason, isDiskFull: true };
}

async function stateOf(current: Incarnation | null): Promise<"running" | "paused" | "gone"> {
  if (current === null) return "gone";
  // Only Linux has this file. Elsewhere, the last signal decides.
  const status = await readFile(`/proc/${current.pid}/status`, "utf8").catch(() => null);
  return (status?.includes("State:\tT") ?? current.isPaused) ? "paused" : "running";
}

type Child = ReturnType<typeof spawnNode>;

function spawnNode(
  { words: [file = "", ...rest], env, workingFolder }: LocalProgram,
  logFile: string,
) {
  // The node writes its log itself, so nothing is lost however the node or the orchestrator exits.
  const log = openSync(logFile, "a");
  try {
    return execa(file, rest, {
      cwd: workingFolder,
      // Leave the terminal's process group, because Ctrl-C must not kill nodes before the run is torn down.
      detached: true,
      cleanup: false,
      env,
      extendEnv: false,
      stdin: "pipe",
      // Any open descriptor works; the types list only the small ones.
      stdout: log as 3,
      stderr: log as 3,
      buffer: false,
      reject: false,
    });
  } finally {
    closeSync(log);
  }
}

const pollMs = 10;
const chunkBytes = 2 ** 16;

/** Passes on what is appended to a file from now on. The function that it returns reads the rest and ends the sink. */
function followFile(path: string, sink: OutputSink): () => void {
  const file = openSync(path, "a+");
  let position = fstatSync(file).size;
  const drain = (): void => {
    // Up to a fixed size, so that a node that prints without pause cannot keep this loop running.
    const { size } = fstatSync(file);
    while (position < size) {
      const chunk = Buffer.allocUnsafe(chunkBytes);
      const count = readSync(file, chunk, 0, chunkBytes, position);
      if (count === 0) return;
      position += count;
      sink.write(chunk.subarray(0, count));
    }
  };
  const timer = setInterval(drain, pollMs).unref();
  return () => {
    clearInterval(timer);
    drain();
    closeSync(file);
    sink.end();
  };
}
