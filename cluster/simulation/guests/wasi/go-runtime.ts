/**
 * Access to the internals of Go's runtime. Go keeps its stacks in linear memory. A function's return address, arguments and
 * results are above the stack pointer.
 *
 * `patch-go.ts` inserts calls of these hooks into a user's Go binary. They switch goroutines as the seed decides, charge
 * virtual time for computation, and end the program as unsupported (`refuse`) if it needs something that WASI lacks.
 */

import type { Rng } from "../../../interfaces/utilities/rng.ts";
import type { Memory } from "./memory.ts";
import type { ProcessClock } from "./process-clock.ts";
import { refuse } from "./stop.ts";

type Process = {
  readonly memory: Memory;
  readonly clock: ProcessClock;
  readonly handOverNs: number;
};

/** A callback that runs at the start of some Go functions, or instead of them. */
type Hook = {
  /** The functions' names in the binary's name section. */
  readonly functions: readonly string[];
  readonly replaces?: boolean;
  readonly run?: (go: GoRuntime) => void;
};

export const hooks: readonly Hook[] = [
  {
    // These must have small frames. With a large one, Go's stack check overflows during a preemption request.
    functions: [
      "sync.__Mutex_.Lock",
      "sync.__Mutex_.TryLock",
      "sync.__RWMutex_.RLock",
      "runtime.chansend",
      "runtime.chanrecv",
      "runtime.selectgo",
      "time.Now",
      "time.Since",
    ],
    run: (go) => go.maybePreempt(),
  },
  // A channel operation calls these if another goroutine is waiting for it.
  { functions: ["runtime.send", "runtime.recv"], run: (go) => go.handOver() },
  // WASI has no signals, and Go would wait for them in a loop that never sleeps.
  { functions: ["os_signal.loop", "os_signal.signalWaitUntilIdle"], replaces: true },
  // Go would give every node the same process id.
  { functions: ["syscall.Getpid"], replaces: true, run: (go) => go.returnProcessId() },
  // Go stubs these out without a WASI call, so their failure would look like a bug in the program.
  { functions: ["net.socket", "syscall.Socket"], run: () => refuse("a network socket") },
  {
    functions: ["os_exec.__Cmd_.Start", "syscall.StartProcess"],
    run: () => refuse("a child process"),
  },
  { functions: ["os.Pipe"], run: () => refuse("os.Pipe") },
  { functions: ["runtime.throw"], run: (go) => go.refuseIfOutOfMemory() },
];

/** These packages are compiled without inlining, because an inlined call would skip its hook. */
export const hookedPackages: readonly string[] = ["sync", "syscall", "os"];

/** A new import would renumber all functions, so a hook calls `proc_exit` with this code plus its index. */
export const firstHookCode = 0x5757_0000;
/** The codes of the hooks inside loops and atomic reads. They precede the others. */
export const addedHooks = { slice: 0x5756_ffff, yield: 0x5756_fffe } as const;

/** A step is a call or one round of a loop. The program counts its steps, and reports them in slices. */
export const stepsPerSlice = 4000;
/** A step of gob encoding takes about this long in a real process. A higher cost could fail the course's speed tests. */
const stepNs = 3;
/** A busy loop reaches its next atomic read within this many steps. Other work, such as encoding JSON, rarely does. */
const spinStepsMax = 16;

/** Offsets in a goroutine's descriptor. Go's assembler and cgo depend on them too. */
export const goroutine = { stackGuard: 16, systemStackGuard: 24, thread: 48 };
/** Go's `stackPreempt`. With this guard, the next stack check yields if that is safe. */
const preemptionRequest = -1314;

/** What Go prints before the stacks when `shouldAbort` ends it. */
export const abortMessage = "fatal error: runtime: mcall called on m->g0 stack";

export class GoRuntime {
  /** Called after each slice. If it returns true, the program prints the stacks of its goroutines and exits. */
  shouldAbort: (() => boolean) | undefined;
  readonly #exports: WebAssembly.Exports;
  readonly #steps: WebAssembly.Global;
  readonly #mustYield: WebAssembly.Global;
  readonly #stackPointer: WebAssembly.Global;
  readonly #goroutine: WebAssembly.Global;
  readonly #dispatch: () => void;
  readonly #process: Process;
  readonly #rng: Rng;
  readonly #processId: number;
  readonly #preemptsOneIn: number;
  #couldYield = false;

  constructor(exports: WebAssembly.Exports, process: Process, rng: Rng) {
    this.#exports = exports;
    this.#steps = exports["go.steps"] as WebAssembly.Global;
    this.#mustYield = exports["go.mustYield"] as WebAssembly.Global;
    this.#stackPointer = exports["go.sp"] as WebAssembly.Global;
    this.#goroutine = exports["go.g"] as WebAssembly.Global;
    this.#dispatch = exports["go.dispatch"] as () => void;
    this.#process = process;
    this.#rng = rng;
    this.#processId = rng.int(2, 2 ** 22);
    // Some bugs need many switches, and others need one goroutine to get far ahead.
    this.#preemptsOneIn = rng.pick([4, 16, 64]);
  }

  /** Returns false if the code is a real exit code. */
  runHook(code: number): boolean {
    if (code === addedHooks.slice) this.#endSlice();
    else if (code === addedHooks.yield) this.#yieldAtRead();
    else hooks[code - firstHookCode]?.run?.(this);
    return code >= addedHooks.yield && code < firstHookCode + hooks.length;
  }

  /** Resumes the program after `poll_oneoff` threw. Go's dispatch loop needs only the stack in linear memory. */
  returnFromPoll(): void {
    // The error number follows the return address and four arguments.
    this.#process.memory.set32(this.#stackPointer.value + 40, 0);
    this.#stackPointer.value += 8;
    this.#dispatch();
  }

  /** Go on WASI never interrupts a goroutine, which would hide every bug between an `Unlock` and the next `Lock`. */
  maybePreempt(): void {
    this.#process.clock.tick();
    this.#couldYield = true;
    if (this.#rng.uint32() % this.#preemptsOneIn === 0) this.#preempt();
  }

  #yieldAtRead(): void {
    if (this.#steps.value <= spinStepsMax) this.#process.clock.notePolling(stepsPerSlice * stepNs);
    this.#preempt();
  }

  #preempt(): void {
    const { memory } = this.#process;
    this.#mustYield.value = 0;
    const at = Number(this.#goroutine.value);
    // Timers send on channels from the scheduler's own stack.
    const isScheduler = memory.get32(at + goroutine.systemStackGuard) !== 0xffff_ffff;
    if (!isScheduler) memory.set64(at + goroutine.stackGuard, preemptionRequest);
  }

  /** Reads the message of a fatal runtime error. A real process could have allocated more. */
  refuseIfOutOfMemory(): void {
    const { memory } = this.#process;
    const at = this.#stackPointer.value;
    const message = memory.bytes(memory.get32(at + 8), memory.get32(at + 16));
    if (/out of memory|cannot allocate/.test(message.toString())) refuse("over 4 GB of memory");
  }

  handOver(): void {
    this.#process.clock.advance(this.#process.handOverNs);
  }

  returnProcessId(): void {
    this.#process.memory.set64(this.#stackPointer.value + 8, this.#processId);
  }

  /** A goroutine that had no chance to yield in a whole slice may be spinning, so its next atomic read yields. */
  #endSlice(): void {
    this.#process.clock.advance((this.#steps.value >>> 0) * stepNs);
    this.#steps.value = 0;
    if (!this.#couldYield) this.#mustYield.value = 1;
    this.#couldYield = false;
    if (this.shouldAbort?.()) this.#abort();
  }

  /** Raises a fatal error as if the current loop had called it, so it needs no help from Go's scheduler. */
  #abort(): void {
    this.shouldAbort = undefined;
    const abort = this.#exports["go.abort"] as ((position: number) => void) | undefined;
    if (abort === undefined) return;
    const loop: bigint = (this.#exports["go.pc"] as WebAssembly.Global).value;
    this.#stackPointer.value -= 8;
    this.#process.memory.set64(this.#stackPointer.value, loop + 1n);
    abort(0);
    this.#dispatch();
  }
}
