import { createRng, type Rng } from "../../../interfaces/utilities/rng.ts";
import { dataPath, homePath } from "../data-directory.ts";
import { type Calls, fileCalls } from "./file-calls.ts";
import { GoRuntime } from "./go-runtime.ts";
import { Memory } from "./memory.ts";
import type { OpenFiles } from "./open-files.ts";
import { type Poll, readPoll } from "./poll.ts";
import { ProcessClock, type Time } from "./process-clock.ts";
import { refuse, type Stop, Stopped, untilStop, type Waiting } from "./stop.ts";

export type Program = {
  readonly module: WebAssembly.Module;
  /** Whether `patchGo` has changed it. */
  readonly isGo: boolean;
};

/** Everything that determines a process, apart from its files and the time. It can be sent to a thread. */
export type Launch = Program & {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly seed: number | string;
  /** For how much virtual time the program may work without waiting. */
  readonly busyNsMax: number;
  /** The cost of waking a goroutine through a channel. Default: none. */
  readonly handOverNs?: number;
};

/** Returns the time at which a wait ends. */
export type Block = (waiting: Waiting) => Time;

export const wasiModule = "wasi_snapshot_preview1";
const nonblockingFlag = 4;
/** With `ZONEINFO`, loading a time zone in Go is an unsupported file access. Otherwise it would just fail. */
const paths = { PWD: dataPath, HOME: homePath, TMPDIR: "/tmp", ZONEINFO: "/usr/share/zoneinfo" };

/** An instance of a WASI program, with virtual time and seeded randomness. */
export class WasiProcess {
  readonly memory: Memory = new Memory(() => this.#exports["memory"] as WebAssembly.Memory);
  readonly clock: ProcessClock;
  readonly files: OpenFiles;
  readonly handOverNs: number;
  readonly go: GoRuntime | undefined;
  readonly #block: Block | undefined;
  readonly #exports: WebAssembly.Exports;
  #suspended: Poll | undefined;

  /** Without `block`, each wait ends a step. Only Go can be resumed after that. */
  constructor(launch: Launch, files: OpenFiles, block?: Block) {
    const rng = createRng(launch.seed);
    this.clock = new ProcessClock(rng.fork("clock"), launch.busyNsMax);
    this.files = files;
    this.handOverNs = launch.handOverNs ?? 0;
    this.#block = block;
    const calls = this.#calls(launch, rng);
    for (const { name } of WebAssembly.Module.imports(launch.module)) {
      calls[name] ??= () => refuse(`WASI's ${name}`);
    }
    this.#exports = new WebAssembly.Instance(launch.module, { [wasiModule]: calls }).exports;
    if (launch.isGo) this.go = new GoRuntime(this.#exports, this, rng.fork("go"));
  }

  /** Starts or resumes the program. */
  step(time: Time): Stop {
    this.clock.wake(time);
    const stop = untilStop(this.go !== undefined, () => {
      if (this.#suspended === undefined) return (this.#exports["_start"] as () => void)();
      this.#suspended.report();
      this.go?.returnFromPoll();
    });
    return this.#withSpin(stop);
  }

  #withSpin<T extends Stop>(stop: T): T {
    return this.clock.hasSpun ? { ...stop, hasSpun: true } : stop;
  }

  #calls({ args, env }: Launch, rng: Rng): Calls {
    const { memory, clock } = this;
    const environ = Object.entries({ ...env, ...paths }).map((pair) => pair.join("="));
    const files = fileCalls(memory, this.files, () => this.#awaitInput());
    return {
      ...files,
      fd_write: (fd, list, count, out) => {
        if (fd === 1) clock.noteSent();
        return files["fd_write"]?.(fd, list, count, out);
      },
      ...listCalls(memory, "args", ["program", ...args]),
      ...listCalls(memory, "environ", environ),
      clock_res_get: (_id, out) => memory.set64(out, 1),
      clock_time_get: (id, _precision, out) => {
        clock.tick();
        memory.set64(out, clock.read(id));
      },
      random_get: (at, length) => {
        const bytes = memory.bytes(at, length);
        for (let index = 0; index < bytes.length; index++) bytes[index] = rng.uint32();
      },
      sched_yield: () => clock.tick(),
      poll_oneoff: (list, events, count, out) =>
        this.#poll(readPoll(this, list, events, count, out)),
      proc_exit: (code) => {
        if (!this.go?.runHook(code)) throw new Stopped({ kind: "exit", code });
      },
    };
  }

  #poll(poll: Poll): void {
    this.clock.tick();
    if (poll.report()) return;
    this.#suspended = poll;
    this.#wait(poll.waiting);
    poll.report();
  }

  #awaitInput(): boolean {
    this.clock.tick();
    if (this.files.hasInput()) {
      this.clock.noteProgress();
      return true;
    }
    // A blocked read would stop all goroutines.
    if (this.go !== undefined || this.files.describe(0).flags & nonblockingFlag) return false;
    this.#wait({ kind: "waiting", dueNs: Number.POSITIVE_INFINITY, wantsInput: true });
    return true;
  }

  #wait(reason: Waiting): void {
    const waiting = { sinceNs: this.clock.nowNs, ...reason };
    if (this.#block === undefined) throw new Stopped(waiting);
    this.clock.wake(this.#block(this.#withSpin(waiting)));
  }
}

/** The two calls with which a program reads a list of strings. */
function listCalls(memory: Memory, name: string, texts: readonly string[]): Calls {
  const items = texts.map((text) => Buffer.from(`${text}\0`));
  return {
    [`${name}_sizes_get`]: (count, size) => {
      memory.set32(count, items.length);
      memory.set32(size, Buffer.concat(items).length);
    },
    [`${name}_get`]: (pointers, buffer) => {
      let at = buffer;
      for (const [index, item] of items.entries()) {
        memory.set32(pointers + 4 * index, at);
        at += item.copy(memory.bytes(at, item.length));
      }
    },
  };
}
