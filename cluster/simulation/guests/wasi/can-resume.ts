// Decides whether a Go program can be resumed: it leaves each wait by an exception, and later continues from its stack in
// linear memory. Otherwise, each of its processes needs a thread to block on, which is slower.
import { runInNewContext } from "node:vm";
import { DataDirectory } from "../data-directory.ts";
import { OpenFiles } from "./open-files.ts";
import { Stopped } from "./stop.ts";
import { type Block, type Program, WasiProcess } from "./wasi-process.ts";

const waits = 3;
const time = { nowNs: 0, wallMs: 0 };

/**
 * Resuming depends on internals of Go, which any release may change. This runs the program through its first waits twice, by
 * blocking and by resuming, and requires the same memory afterwards. It has a timeout, because the program may loop forever.
 * On a slow machine, giving up costs only speed.
 */
export function canResume(program: Program, args: readonly string[], timeoutMs = 4000): boolean {
  const launch = { ...program, args, env: {}, seed: 0, busyNsMax: 1e9 };
  const create = (block?: Block): WasiProcess =>
    new WasiProcess(launch, new OpenFiles(new DataDirectory(), true, () => {}), block);
  const compare = (): boolean => {
    const resumed = create();
    for (let step = 0; step < waits; step++) {
      if (resumed.step(time).kind !== "waiting") return false;
    }
    let left = waits;
    const blocked = create((waiting) => {
      if (--left === 0) throw new Stopped(waiting);
      return time;
    });
    blocked.step(time);
    return resumed.memory.bytes(0, 2 ** 32).equals(blocked.memory.bytes(0, 2 ** 32));
  };
  try {
    return program.isGo && runInNewContext("compare()", { compare }, { timeout: timeoutMs });
  } catch {
    return false;
  }
}
