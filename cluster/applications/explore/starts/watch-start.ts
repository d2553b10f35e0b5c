// The fault of an interrupted start. The aim tells the call proxy which response to hold, so the write has taken effect at the
// kill.
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { StartWrite } from "porcupine-ts/internal";
import type { EarlyControl } from "../../../interfaces/control.ts";
import type { ProcessExit } from "../../../interfaces/exits.ts";
import type { Aim, CallLog, SeenCall } from "../../../interfaces/named-calls.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { classifyExit } from "../../../run/verdict/exits/classify-exit.ts";

const pollMs = 50;

/** Records the writes of a boot. With a write, it holds the response to that write, kills the caller and starts it again. */
export class StartWatch {
  log: CallLog & { calls: SeenCall[] } = { calls: [], dropped: 0, opaque: [] };
  killed: NodeName | undefined;
  /** Why the calls could not be read, or the caller could not be restarted. */
  error: unknown;
  /** All services have been healthy since the kill. */
  hasRecovered = false;
  hostProblem: string | undefined;
  #early: EarlyControl | undefined;
  readonly #aim: Aim | undefined;
  #watching: Promise<void> | undefined;
  #untilMs = Number.POSITIVE_INFINITY;

  constructor(write: StartWrite | undefined) {
    if (write === undefined) return;
    const { caller, callee, call: name, occurrence } = write;
    this.#aim = { caller, callee, name, occurrence, fault: "hold-after" };
  }

  async begin(early: EarlyControl): Promise<void> {
    this.#early = early;
    await this.#setAim(early, true);
    this.#watching = this.#watch(early).catch((error: unknown) => {
      this.error = error;
    });
  }

  /** Another service may exit because the killed one is missing, so it starts again. */
  claimsExit(exit: ProcessExit): boolean {
    const { blame, node, reason } = classifyExit(exit);
    if (blame === "host") this.hostProblem ??= `${node}: ${reason}`;
    if (blame !== "system" || this.hasRecovered || [undefined, node].includes(this.killed))
      return false;
    this.#early?.start(node, (error) => (this.error ??= error ?? undefined));
    return true;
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
      this.log = { ...this.log, dropped: this.log.dropped + dropped, opaque };
      this.log.calls.push(...calls.filter(({ kind }) => kind === "write" || kind === "step"));
      const { node, failure } = calls.find(({ hit }) => hit === "hold-after") ?? {};
      if (node === undefined) continue;
      if (failure) break;
      this.killed = node;
      await promisify(early.kill)(node);
      await this.#setAim(early, false);
      return promisify(early.start)(node);
    }
    await this.#setAim(early, false);
  }

  async #setAim({ proxy }: EarlyControl, isArmed: boolean): Promise<void> {
    if (this.#aim) await promisify(proxy.setAim).call(proxy, this.#aim, isArmed);
  }
}
