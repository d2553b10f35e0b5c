import fs from "node:fs";
import type { Readable } from "node:stream";
import { promisify } from "node:util";
import { FileCalls, optionsOf, type Path } from "./file-calls.ts";
import { type Runtime, refuseRest } from "./runtime.ts";
import type { Callback } from "./turns.ts";

type Functions = Record<string, Callback>;

const aliases = { fdatasync: "fsync", fstat: "stat", lstat: "stat", ftruncate: "truncate" };
const handleCalls = "read write readFile writeFile appendFile truncate stat".split(" ");
const refusedHandleCalls =
  "chmod chown utimes readv writev readLines readableWebStream createReadStream createWriteStream";

/**
 * `node:fs` for a user's program in the simulator, with synchronous calls, callbacks and promises. An asynchronous call takes
 * effect a millisecond later, so a kill can come first.
 */
export function createFs(runtime: Runtime, stdin: Readable): object {
  const { turns, timers } = runtime;
  const calls = new FileCalls(runtime);
  const own: Functions = {};
  const promises: Functions = {};
  const names = Object.getOwnPropertyNames(FileCalls.prototype).filter(
    (name) => name !== "constructor",
  );
  for (const name of [...names, ...Object.keys(aliases)]) {
    const method = Reflect.get(calls, Reflect.get(aliases, name) ?? name) as Callback;
    const call = (...args: unknown[]): unknown => {
      turns.assertAlive();
      return method.apply(calls, args);
    };
    const count = { read: "bytesRead", write: "bytesWritten" }[name];
    const later = (...args: unknown[]): void => {
      const done = typeof args.at(-1) === "function" ? (args.pop() as Callback) : undefined;
      // Node.js opens and empties the file first, so a kill or a read can find it empty.
      if (name === "writeFile" && (optionsOf(args[2] as never).flag ?? "w") === "w")
        timers.setImmediate(() => attempt(() => call(args[0], "")));
      timers.setTimeout(() => {
        const outcome = attempt(() => call(...args));
        if (turns.isAlive) done?.(...outcome, ...(count ? [args[1]] : []));
      });
    };
    const promised = async (...args: unknown[]): Promise<unknown> => {
      const [first, ...rest] = args as [{ fd?: number }, ...unknown[]];
      const value = await new Promise((resolve, reject) =>
        later(first?.fd ?? first, ...rest, (error: unknown, result: unknown) =>
          error ? reject(error) : resolve(result),
        ),
      );
      return count ? { [count]: value, buffer: args[1] } : value;
    };
    own[`${name}Sync`] = call;
    own[name] = Object.assign(later, { [promisify.custom]: promised });
    promises[name] = promised;
  }
  const open = async (...args: unknown[]) =>
    fileHandle(runtime, promises, await promises["open"]?.(...args));
  // Node's own streams accept another implementation of the calls.
  const streamOptions = (options: never) => ({ ...optionsOf(options), fs: own as never });
  return {
    ...own,
    promises: refuseRest(turns, "fs.promises.", fs.promises, { ...promises, open }),
    existsSync: (path: Path) => attempt(() => calls.access(path))[0] === null,
    createWriteStream: (path: string, options: never) =>
      fs.createWriteStream(path, streamOptions(options)),
    createReadStream: (path: string, options: never) => {
      const { fd, encoding } = optionsOf(options);
      if (path !== "/dev/stdin" && fd !== 0)
        return fs.createReadStream(path, streamOptions(options));
      return encoding ? stdin.setEncoding(encoding) : stdin;
    },
  };
}

function attempt(call: () => unknown): [error: unknown, value: unknown] {
  try {
    return [null, call()];
  } catch (error) {
    return [error, undefined];
  }
}

function fileHandle({ turns }: Runtime, promises: Functions, fd: unknown): object {
  const sync = promises["fsync"]?.bind(null, fd);
  const handle: Record<string | symbol, unknown> = { fd, sync, datasync: sync };
  for (const name of handleCalls) handle[name] = promises[name]?.bind(null, fd);
  for (const name of refusedHandleCalls.split(" ")) {
    handle[name] = () => turns.unsupported(`FileHandle.${name}`);
  }
  let closed: unknown;
  handle["close"] = () => (closed ??= promises["close"]?.(fd));
  return handle;
}
