// Node's modules as a user's JavaScript program sees them in the simulator. `refuseRest` fills in the members that have no
// deterministic replacement, and a call of one ends the program as unsupported.
import { createRequire, isBuiltin } from "node:module";
import { posix } from "node:path";
import util from "node:util";
import { dataPath, homePath } from "../data-directory.ts";
import { createFs } from "./files.ts";
import { createConsole, createProcess } from "./process.ts";
import { createCrypto } from "./random.ts";
import { pick, type Runtime, refuseRest } from "./runtime.ts";

export type Require = ((name: string) => Record<string, unknown>) & {
  /** The bundle lists the optional packages that were not installed. */
  absent?: readonly string[];
};

const requireReal = createRequire(import.meta.url);

/** These modules only compute, so a program gets the real ones. */
const pure =
  /^(assert|buffer|constants|diagnostics_channel|events|punycode|querystring|readline|stream|string_decoder|url|util\/types)(\/|$)/;

/** Returns a program's `require`, which builds each of Node's modules at its first use. */
export function createModules(runtime: Runtime, timerPromises: object): Require {
  const { turns, timers, clock, host } = runtime;
  const process = createProcess(runtime);
  const timeOrigin = clock.wallMs();
  const replacements: Record<string, (real: object) => unknown> = {
    console: () => createConsole(runtime, process),
    crypto: () => createCrypto(runtime),
    fs: () => createFs(runtime, process.stdin),
    "fs/promises": () => require("node:fs")["promises"],
    module: () => ({ createRequire: () => require, isBuiltin }),
    os: () => ({ ...os }),
    path: () => ({ ...posix, resolve: (...parts: string[]) => posix.resolve(dataPath, ...parts) }),
    "path/posix": () => require("node:path"),
    perf_hooks: () => ({
      performance: refuseRest(turns, "performance.", performance, {
        now: clock.uptimeMs,
        timeOrigin,
        nodeTiming: undefined,
      }),
    }),
    process: () => process,
    timers: () => ({ ...timers, promises: timerPromises }),
    "timers/promises": () => timerPromises,
    tty: () => ({ isatty: () => false }),
    util: () => {
      const parseArgs = (config: object) => util.parseArgs({ args: [...host.args], ...config });
      return { ...util, parseArgs };
    },
    v8: (real) => pick(real, "serialize deserialize"),
    worker_threads: () => ({ isMainThread: true, threadId: 0, parentPort: null, workerData: null }),
    zlib: (real) =>
      Object.fromEntries(Object.entries(real).filter(([name]) => /Sync$|^crc32$/.test(name))),
  };
  const build = (name: string, id: string): object => {
    if (!isBuiltin(name)) {
      if (!require.absent?.includes(name)) turns.unsupported(`loading ${name} at run time`);
      throw Object.assign(new Error(`Cannot find module '${name}'`), { code: "MODULE_NOT_FOUND" });
    }
    const real = requireReal(name);
    if (pure.test(id)) return typeof real === "function" ? real : { ...real };
    return refuseRest(turns, `${id}.`, real, replacements[id]?.(real) ?? {});
  };
  const built = new Map<string, object>();
  const require: Require = (name) => {
    const id = name.replace(/^node:/, "");
    if (!built.has(id)) built.set(id, build(name, id));
    return built.get(id) as Record<string, unknown>;
  };
  return Object.assign(require, { cache: {}, resolve: () => turns.unsupported("require.resolve") });
}

const os = {
  hostname: () => "localhost",
  platform: () => "linux",
  type: () => "Linux",
  release: () => "6.1.0",
  arch: () => "x64",
  endianness: () => "LE",
  tmpdir: () => "/tmp",
  homedir: () => homePath,
  availableParallelism: () => 1,
  networkInterfaces: () => ({}),
};
