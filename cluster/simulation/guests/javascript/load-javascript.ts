import { readFileSync } from "node:fs";
import { posix } from "node:path";
import type { Readable } from "node:stream";
import vm from "node:vm";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import type { StartGuest } from "../guest.ts";
import { installGlobals } from "./globals.ts";
import { createModules } from "./modules.ts";
import { mainPath } from "./runtime.ts";
import { bundleName, stackFormatter } from "./stacks.ts";
import { ProgramClock } from "./time.ts";
import { createTimers } from "./timers.ts";
import { assertCanRunPromises, Turns } from "./turns.ts";

/**
 * Compiles the bundle of a user's JavaScript program once. Each guest (one simulated process) evaluates it in a new context,
 * which separates nodes but is no security boundary.
 */
export function loadJavaScript(file: string): StartGuest {
  const bundle = readFileSync(file, "utf8");
  const wrapped = `[globalThis, function (require, module, __filename, __dirname) { ${bundle}\n}]`;
  const script = new vm.Script(wrapped, { filename: bundleName });
  const formatStack = stackFormatter(bundle);
  return (host) => {
    assertCanRunPromises();
    const turns = new Turns(host, formatStack);
    const rng = createRng(host.seed);
    const clock = new ProgramClock(host.clock, rng.fork("clock"));
    const { timers, promises } = createTimers(turns, clock);
    const runtime = { host, turns, clock, timers, rng };
    const require = createModules(runtime, promises);
    // A context with an ordinary global object is much faster.
    const context = vm.createContext(vm.constants.DONT_CONTEXTIFY);
    const [global, main] = script.runInContext(context);
    installGlobals(global, runtime, require);
    global.Error.prepareStackTrace = formatStack;
    const stdin = require("node:process")["stdin"] as Readable;
    turns.run(() => {
      const module: { exports?: Promise<void> } = {};
      main(require, module, mainPath, posix.dirname(mainPath));
      module.exports?.catch((error) => turns.uncaught(error));
    });
    return {
      input: (line) => turns.run(() => stdin.push(`${line}\n`)),
      kill: () => turns.kill(),
    };
  };
}
