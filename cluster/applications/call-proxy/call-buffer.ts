import type { CallLog, OpaqueEdge, SeenCall } from "../../interfaces/named-calls.ts";

const callsMax = 20_000;

/** The proxy's log of calls between services. It keeps the latest `callsMax` calls until the run takes them. */
export class CallBuffer {
  /** Each describes the oldest call that a connection has in flight. */
  readonly pending: Set<() => SeenCall[]> = new Set();
  /** The errors of calls that the proxy had held. The hold has already listed those calls, without a response. */
  readonly failedLater: Pick<SeenCall, "name" | "failure">[] = [];
  readonly #ring: SeenCall[] = [];
  /** The calls that a fault hit. They are exempt from the limit, because the run must learn that its fault fired. */
  readonly #hits: SeenCall[] = [];
  /** The callees whose traffic the proxy cannot read, as with TLS. `take` keeps them, because they describe the whole boot. */
  readonly #opaque = new Map<string, OpaqueEdge>();
  #added = 0;

  add(call: SeenCall): void {
    if (call.hit === undefined) this.#ring[this.#added++ % callsMax] = call;
    else this.#hits.push(call);
  }

  addOpaque(edge: OpaqueEdge): void {
    this.#opaque.set(`${edge.callee} ${edge.reason}`, edge);
  }

  take(): CallLog {
    const dropped = this.#added - this.#ring.length;
    this.#added = 0;
    const calls = [...this.#ring.splice(0), ...this.#hits.splice(0)];
    calls.sort((a, b) => a.atMs - b.atMs);
    const pending = [...this.pending].flatMap((describe) => describe());
    const failed = this.failedLater[0] && { failedLater: this.failedLater.splice(0) };
    return { calls, pending, ...failed, dropped, opaque: [...this.#opaque.values()] };
  }
}
