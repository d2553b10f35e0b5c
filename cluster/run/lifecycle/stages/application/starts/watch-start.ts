import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { StartWrite } from "porcupine-ts";
import type { EarlyControl } from "../../../../../interfaces/control.ts";
import type { Aim, CallLog } from "../../../../../interfaces/named-calls.ts";
import type { NodeName } from "../../../../../interfaces/node-env.ts";

const pollMs = 50;

/** Records the calls of a boot. With a write, it holds the response to that write, kills the caller and starts it again. */
export class StartWatch {
  log: CallLog = { calls: [], dropped: 0, opaque: [] };
  killed: NodeName | undefined;
  /** Why the calls could not be read, or the caller could not be restarted. */
  error: unknown;
  readonly #aim: Aim | undefined;
  #watching: Promise<void> | undefined;
  #untilMs = Number.POSITIVE_INFINITY;

  constructor(write: StartWrite | undefined) {
    if (write === undefined) return;
    const { caller, callee, call: name, occurrence } = write;
    this.#aim = { caller, callee, name, occurrence, fault: "hold-after" };
  }

  async begin(early: EarlyControl): Promise<void> {
    await this.#setAim(early, true);
    this.#watching = this.#watch(early).catch((error: unknown) => {
      this.error = error;
    });
  }

  /** Resolves after the restart, or when the write has not come within this time. */
  async end(withinMs: number): Promise<void> {
    this.#untilMs = performance.now() + withinMs;
    await this.#watching;
  }

  async #watch(early: EarlyControl): Promise<void> {
    for (let isLast = false; !isLast; await sleep(pollMs)) {
      isLast = performance.now() >= this.#untilMs;
      const { calls, dropped, opaque } = await promisify(early.proxy.takeLog).call(early.proxy);
      this.log = {
        calls: [...this.log.calls, ...calls],
        dropped: this.log.dropped + dropped,
        opaque,
      };
      const node = calls.find(({ hit }) => hit === "hold-after")?.node;
      if (node === undefined) continue;
      await promisify(early.kill)(node);
      this.killed = node;
      await this.#setAim(early, false);
      return promisify(early.start)(node);
    }
    await this.#setAim(early, false);
  }

  async #setAim({ proxy }: EarlyControl, isArmed: boolean): Promise<void> {
    if (this.#aim) await promisify(proxy.setAim).call(proxy, this.#aim, isArmed);
  }
}
