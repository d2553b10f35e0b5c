// The thread that owns the real processes of one run. The simulation blocks its own thread, so it cannot serve pipes.
import { execFileSync, spawn } from "node:child_process";
import { closeSync, constants, mkdirSync, mkdtempSync, openSync } from "node:fs";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { workerData } from "node:worker_threads";
import { signalGroup } from "../../../interfaces/utilities/signal-group.ts";
import type { Ending } from "../guest.ts";
import { Feeder } from "./feeder.ts";
import type { Order, Report, Start, ThreadData } from "./orders.ts";

const { port, unread, reads, command } = workerData as ThreadData;
/** With this many unread characters, a pipe fills up and slows its program down. */
const unreadMax = 64 * 1024;
const processes = new Map<number, { readonly pid: number; readonly stdin: Feeder }>();
/** The time that programs get to read a line. A timer would take ten times as long. */
const feedPauseMs = 0.1;
const neverSet = new Int32Array(new SharedArrayBuffer(4));
/** The clock of the feeders. In real time, a busy machine would use up their patience before the program has run. */
let pausedMs = 0;
let feeding: NodeJS.Immediate | undefined;

process.on("uncaughtException", ({ message }) => report({ kind: "failed", message }));
const root = mkdtempSync(join(tmpdir(), "whitewater-program-"));

// Each line lists the live process groups. The input ends however Whitewater does, even by SIGKILL.
const cleanUp = 'while read -r line; do live=$line; done; kill -s KILL -- $live; rm -rf "$0"';
const cleaner = spawn("/bin/sh", ["-c", cleanUp, root], {
  detached: true,
  stdio: ["pipe", "ignore", "ignore"],
});
cleaner.on("exit", () => report({ kind: "closed" }));

port.on("message", (order: Order) => {
  if (order.kind === "start") start(order);
  else if (order.kind === "input") {
    processes.get(order.id)?.stdin.add(order.lines, pausedMs);
    feeding ??= setImmediate(feed);
  } else if (order.kind === "signal") signal(order.id, order.signal);
  else close();
});
report({ kind: "ready" });

function report(message: Report): void {
  port.postMessage(message);
  Atomics.add(unread, 0, 1);
  Atomics.notify(unread, 0);
}

function feed(): void {
  const unfinished = [...processes.values()].filter(({ stdin }) => stdin.feed(pausedMs));
  feeding = unfinished.length > 0 ? setImmediate(feed) : undefined;
  if (feeding === undefined) return;
  Atomics.wait(neverSet, 0, 0, feedPauseMs);
  pausedMs += feedPauseMs;
}

function start({ id, folder, args }: Start): void {
  const cwd = join(root, `data-${folder}`);
  mkdirSync(cwd, { recursive: true });
  const [input, output, errors] = [pipe(`in-${id}`), pipe(`out-${id}`), pipe(`err-${id}`)];
  const stdio = [input.read, output.write, errors.write];
  const options = { cwd, stdio, detached: true };
  const child = spawn(command[0], [...command.slice(1), ...args], options);
  for (const descriptor of stdio) closeSync(descriptor);
  const stdin = new Feeder(input.path, input.write);
  const drained = [forward(id, "stdout", output.read), forward(id, "stderr", errors.read)];
  if (child.pid === undefined) {
    stdin.close();
    return;
  }
  processes.set(id, { pid: child.pid, stdin });
  tellCleaner();
  child.on("exit", async (code, cause) => {
    // A wrapper script may leave children behind.
    signal(id, "SIGKILL");
    processes.delete(id);
    tellCleaner();
    stdin.close();
    await Promise.all(drained);
    const ending: Ending =
      code === null
        ? { kind: "crash", reason: `signal ${cause}`, signal: cause }
        : { kind: "exit", code };
    report({ kind: "ended", id, ending });
  });
}

/** Node's own pipes are sockets, on which a program cannot open `/dev/stdin` or `/dev/stderr`. */
function pipe(name: string): { path: string; read: number; write: number } {
  const path = join(root, name);
  execFileSync("mkfifo", [path]);
  // Opening one end would block until the other is open.
  const both = openSync(path, constants.O_RDWR);
  const ends = { path, read: openSync(path, "r"), write: openSync(path, "w") };
  closeSync(both);
  return ends;
}

function forward(id: number, kind: "stdout" | "stderr", fd: number): Promise<unknown> {
  const stream = new Socket({ fd, writable: false }).setEncoding("utf8");
  let batch = { read: 0, length: 0 };
  const isRead = (): boolean => Atomics.load(reads, 0) !== batch.read;
  const resumeIfRead = (): unknown => (isRead() ? stream.resume() : setTimeout(resumeIfRead, 1));
  stream.on("data", (text: string) => {
    if (isRead()) batch = { read: Atomics.load(reads, 0), length: 0 };
    batch.length += text.length;
    report({ kind, id, text });
    if (batch.length < unreadMax) return;
    stream.pause();
    resumeIfRead();
  });
  return new Promise((resolve) => stream.on("close", resolve));
}

function signal(id: number, name: NodeJS.Signals): void {
  const pid = processes.get(id)?.pid;
  if (pid !== undefined) signalGroup(pid, name);
}

function tellCleaner(): void {
  cleaner.stdin.write(`${[...processes.values()].map(({ pid }) => -pid).join(" ")}\n`);
}

/** Waits for the exits, because nothing would collect them after this thread. */
function close(): void {
  for (const id of processes.keys()) signal(id, "SIGKILL");
  if (processes.size === 0) cleaner.stdin.end();
  else setTimeout(close, 2);
}
