import type { Ending } from "../guest.ts";

/** The program is idle until a time, which may be infinite, or until input arrives. */
export type Waiting = {
  readonly kind: "waiting";
  /** When its work ended, on its own clock. */
  readonly sinceNs?: number;
  readonly dueNs: number;
  readonly wantsInput: boolean;
};

/** Why a user's WASI program returned control to the simulator. `hasSpun` means that it has waited in a busy loop. */
export type Stop = (Waiting | Ending) & { readonly hasSpun?: true };

/** A system call throws this to leave the program. It is not an `Error`, because collecting a stack would slow every wait. */
export class Stopped {
  readonly stop: Stop;

  constructor(stop: Stop) {
    this.stop = stop;
  }
}

/** Ends the program because it needs something that the simulator lacks. This is no evidence against the program. */
export function refuse(call: string, more?: { readonly isDiskFull: true }): never {
  throw new Stopped({ kind: "unsupported", call, ...more });
}

/** Runs a program's code, and returns why it stopped. */
export function untilStop(isGo: boolean, run: () => void): Stop {
  try {
    run();
    return { kind: "exit", code: 0 };
  } catch (thrown) {
    if (thrown instanceof Stopped) return thrown.stop;
    if (thrown instanceof WebAssembly.RuntimeError) {
      // Go reports a program's bugs as panics. A trap points to `unsafe`, Go's WebAssembly port or the hooks.
      if (isGo) return { kind: "unsupported", call: `code that traps (${thrown.message})` };
      return { kind: "crash", reason: `WebAssembly trap: ${thrown.message}` };
    }
    if (!(thrown instanceof RangeError)) throw thrown;
    // A real process has a much larger stack, so this is not the program's fault.
    return { kind: "unsupported", call: `more than WebAssembly allows (${thrown.message})` };
  }
}
