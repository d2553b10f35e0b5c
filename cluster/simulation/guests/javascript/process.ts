// `process` and `console` for a user's JavaScript program in the simulator, with virtual time and nothing from this machine.
// `turns` is the program's event loop. `refuseRest` makes a call of any other function end the program as unsupported.
import { Console } from "node:console";
import { Readable, Writable } from "node:stream";
import { dataPath, homePath } from "../data-directory.ts";
import { mainPath, type Runtime, refuseRest } from "./runtime.ts";

export type ProgramProcess = { stdin: Readable; stdout: Writable; stderr: Writable };

export function createProcess({ host, turns, clock, rng }: Runtime): ProgramProcess {
  const output = (fd: 1 | 2): Writable => {
    const stream = new Writable({
      decodeStrings: false,
      write(chunk, encoding, done) {
        turns.write(fd, encoding === "utf8" ? chunk : Buffer.from(chunk, encoding));
        done();
      },
    });
    // `pipe` leaves only the real streams open.
    const end = (chunk: unknown): Writable => {
      if (chunk && typeof chunk !== "function") stream.write(chunk);
      return stream;
    };
    return Object.assign(stream, { fd, end, _isStdio: true });
  };
  const stdin: Readable = Object.assign(new Readable({ read: () => undefined }), {
    fd: 0,
    ref: () => stdin,
    unref: () => turns.unsupported("process.stdin.unref"),
  });
  turns.isReading = () =>
    !stdin.destroyed && (stdin.readableFlowing === true || stdin.listenerCount("readable") > 0);
  const hrtime = ([seconds, nanoseconds]: [number, number] = [0, 0]): number[] => {
    const ns = clock.now() - seconds * 1e9 - nanoseconds;
    return [Math.floor(ns / 1e9), ns % 1e9];
  };
  const own = Object.assign(turns.events, {
    [Symbol.toStringTag]: "process",
    stdin,
    stdout: output(1),
    stderr: output(2),
    openStdin: () => stdin.resume(),
    argv: ["node", mainPath, ...host.args],
    argv0: "node",
    title: "node",
    execPath: "/usr/bin/node",
    execArgv: [],
    env: { HOME: homePath },
    // Programs build unique ids from it, and real processes on one machine never share it.
    pid: rng.int(2, 2 ** 31 - 1),
    ppid: 1,
    platform: "linux",
    arch: "x64",
    cwd: () => dataPath,
    exit: turns.exit,
    nextTick: turns.nextTick,
    emitWarning: turns.warn,
    hrtime: Object.assign(hrtime, { bigint: () => BigInt(clock.now()) }),
    uptime: () => clock.uptimeMs() / 1000,
  });
  // Libraries such as lodash use `binding` only if it exists.
  Object.assign(own, { binding: undefined });
  Object.assign(own, { exitCode: undefined, send: undefined, mainModule: undefined });
  return refuseRest(turns, "process.", process, own);
}

export function createConsole({ clock }: Runtime, { stdout, stderr }: ProgramProcess): object {
  const own = new Console({ stdout, stderr, ignoreErrors: false, colorMode: false });
  const startsMs = new Map<string, number>();
  const timeLog = (label = "default", ...rest: unknown[]): void => {
    const startMs = startsMs.get(label);
    if (startMs === undefined) return;
    own.log("%s: %sms", label, (clock.uptimeMs() - startMs).toFixed(3), ...rest);
  };
  return Object.assign(own, {
    Console,
    time: (label = "default") => void startsMs.set(label, clock.uptimeMs()),
    timeLog,
    timeEnd: (label = "default") => {
      timeLog(label);
      startsMs.delete(label);
    },
  });
}
