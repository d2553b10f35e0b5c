import { refuseForeign } from "../contracts/refuse-foreign.ts";
import { never } from "../history/operations.ts";
import { model } from "../models/versioned-kv.ts";
import type { KeyMachine, StreamFinding } from "./stream-operation.ts";
import {
  beforeAll,
  nullToken,
  type StreamOperation,
  type Token,
  toOperation,
} from "./stream-operation.ts";
import { create, leastOf, noLinks, type Version } from "./version.ts";
import { explain, type VersionFailure } from "./version-failure.ts";

/**
 * Decides one key of `versioned-kv` exactly, in event order.
 *
 * Let t_i be the moment at which version i begins. Observations bound each t_i from below and above. The constraints are
 * closed under minimum, so there is a least solution, and an order exists iff that solution satisfies the upper bounds. Lower
 * bounds only rise and upper bounds only fall, so the solution is updated in amortized constant time. For each version, the
 * machine stores its possible writers, its value, and the undecided rejections.
 *
 * The upper bound of t_i is the first return that proves version i or later. Once that is before every call in flight, no
 * operation can still see or have written an earlier version. Earlier versions are then discarded, along with lost puts that
 * expected them. The machine keeps only the versions since the oldest operation in flight, and lost puts that expected a
 * future version.
 */
export class VersionedKvMachine implements KeyMachine {
  /** From the oldest relevant version to the first one that is not known to exist, without gaps. */
  readonly #window: Version[] = [create(0, beforeAll), create(1, never)];
  /** The first version of the window, and the highest that is known to have existed. */
  #base = 0;
  #top = 0;
  /** Versions beyond the window that some operation is waiting for. */
  readonly #ahead = new Map<number, Version>();
  #failure: VersionFailure | null = null;
  /** Nothing is in flight, and the version and its value are known. `#window` holds this version and the next. */
  #isQuiet = true;
  /** The only operation called since then. `call` has not processed it. */
  #alone: StreamOperation | null = null;

  constructor() {
    const [absent] = this.#window;
    if (absent === undefined) return;
    absent.bound = beforeAll;
    absent.value = nullToken;
  }

  call(operation: StreamOperation): void {
    if (operation.inputVersion < 0 && operation.f === "put") {
      refuseForeign(model, toOperation(operation));
    }
    if (this.#isQuiet) {
      if (this.#alone === null) {
        this.#alone = operation;
        return;
      }
      this.#call(this.#alone);
      this.#alone = null;
      this.#isQuiet = false;
    }
    this.#call(operation);
  }

  #call(operation: StreamOperation): void {
    if (operation.f !== "put") return;
    const number = operation.inputVersion + 1;
    // A put that is called after the version is known to exist did not create it.
    if (number <= this.#top) return;
    const version = this.#find(number) ?? this.#createAhead(number);
    version.writers.push(operation);
    if (version.least === never)
      version.least = operation.call > version.low ? operation.call : version.low;
  }

  end(operation: StreamOperation, oldest: number): StreamFinding | null {
    if (this.#isQuiet) {
      this.#alone = null;
      if (this.#endAlone(operation)) return null;
      this.#isQuiet = false;
      this.#call(operation);
    }
    if (operation.f === "get") this.#endGet(operation);
    else this.#endPut(operation);
    if (this.#failure !== null) return explain(operation, this.#failure);
    this.#forget(oldest);
    if (oldest === operation.return) this.#isQuiet = this.#isSettled();
    return null;
  }

  probe(): null {
    return null;
  }

  finish(): null {
    return null;
  }

  get size(): number {
    let size = this.#window.length + this.#ahead.size + (this.#alone === null ? 0 : 1);
    for (const { writers, links } of this.#window) size += writers.length + links.length;
    for (const { writers, links } of this.#ahead.values()) size += writers.length + links.length;
    return size;
  }

  /**
   * Applies an operation that nothing overlapped, if its outcome is certainly consistent. Otherwise changes nothing, and
   * leaves the decision to the rest of the machine.
   */
  #endAlone(operation: StreamOperation): boolean {
    const current = this.#window[0] as Version;
    const { outcome, inputVersion } = operation;
    if (operation.f === "get") {
      if (outcome === "refused") return current.number === 0;
      if (outcome !== "ok") return true;
      const value = operation.output ?? nullToken;
      return operation.outputVersion === current.number && value === current.value;
    }
    if (outcome === "leftOut") return true;
    if (outcome === "refused") {
      const isAbsent = current.number === 0;
      return inputVersion !== current.number && isAbsent === (operation.error === "ErrNoKey");
    }
    if (outcome !== "ok" || inputVersion !== current.number) return false;
    this.#advance(current, operation);
    return true;
  }

  /** The put created the next version. The current one can no longer be seen, so its object is reused. */
  #advance(current: Version, put: StreamOperation): void {
    const window = this.#window;
    const next = window[1] as Version;
    next.least = put.call;
    next.bound = put.return;
    next.boundFrom = put;
    next.value = put.input ?? nullToken;
    next.isWritten = true;
    // Both arrays are reused. The next version's array is empty.
    const { writers } = current;
    current.writers = next.writers;
    if (writers.length === 1) writers[0] = put;
    next.writers = writers.length === 1 ? writers : [put];
    current.number = next.number + 1;
    current.least = never;
    current.low = put.call;
    current.lowFrom = null;
    current.bound = never;
    current.boundFrom = null;
    current.value = undefined;
    current.isWritten = false;
    window[0] = next;
    window[1] = current;
    this.#base = next.number;
    this.#top = next.number;
  }

  /** Given that nothing is in flight: whether no lost put can take effect later either. */
  #isSettled(): boolean {
    const [current, next] = this.#window;
    if (current === undefined || next === undefined || this.#window.length !== 2) return false;
    if (this.#ahead.size > 0 || next.writers.length > 0 || next.links.length > 0) return false;
    return current.value !== undefined && current.links.length === 0;
  }

  #endGet(get: StreamOperation): void {
    if (get.outcome === "ok" && get.outputVersion < 0) refuseForeign(model, toOperation(get));
    if (get.outcome === "refused") this.#see(get, 0, nullToken);
    else if (get.outcome === "ok") this.#see(get, get.outputVersion, get.output ?? nullToken);
  }

  #endPut(put: StreamOperation): void {
    const expected = put.inputVersion;
    switch (put.outcome) {
      case "ok":
        this.#write(put, expected + 1);
        return;
      case "maybe":
        // Its interval is closed from now on.
        this.#update(this.#find(expected + 1));
        this.#refuse(put, expected);
        return;
      case "refused":
        this.#withdraw(put, expected + 1);
        if (put.error === "ErrNoKey") {
          if (expected === 0) this.#fail(this.#window[0], "order");
          else this.#see(put, 0, nullToken);
        } else if (expected <= 1) {
          // The key existed, and was not at its first version.
          this.#know(put, expected + 1);
        } else {
          this.#know(put, 1);
          this.#refuse(put, expected);
        }
        return;
      case "leftOut":
        this.#withdraw(put, expected + 1);
        return;
      case "open":
        return;
    }
  }

  #find(number: number): Version | undefined {
    const place = number - this.#base;
    if (place < 0) return undefined;
    return place < this.#window.length ? this.#window[place] : this.#ahead.get(number);
  }

  #createAhead(number: number): Version {
    const version = create(number, never);
    this.#ahead.set(number, version);
    return version;
  }

  /** `operation` saw the version with this value between its call and its return. */
  #see(operation: StreamOperation, number: number, value: Token): void {
    this.#know(operation, number);
    const version = this.#find(number);
    // The version was discarded, because a later version existed before this call.
    if (version === undefined) this.#fail(this.#window[0], "order");
    else this.#settleValue(version, value);
    if (number >= this.#base - 1) this.#raise(this.#find(number + 1), operation.call, operation);
  }

  /** The put was acknowledged as the writer of the version. */
  #write(put: StreamOperation, number: number): void {
    this.#know(put, number);
    const version = this.#find(number);
    if (version === undefined) {
      this.#fail(this.#window[0], "order");
      return;
    }
    if (version.isWritten) {
      this.#fail(version, "writer");
      return;
    }
    const value = put.input ?? nullToken;
    if (version.value !== undefined && version.value !== value) {
      this.#fail(version, "value");
      return;
    }
    version.isWritten = true;
    version.value = value;
    if (version.writers.length !== 1 || version.writers[0] !== put) version.writers = [put];
    this.#update(version);
  }

  #settleValue(version: Version, value: Token): void {
    if (version.value === value) return;
    if (version.value !== undefined) {
      this.#fail(version, "value");
      return;
    }
    version.value = value;
    version.writers = version.writers.filter((put) => (put.input ?? nullToken) === value);
    if (version.writers.length === 0) {
      this.#fail(version, "value");
      return;
    }
    this.#update(version);
  }

  /** This put had no effect. */
  #withdraw(put: StreamOperation, number: number): void {
    const version = this.#find(number);
    const place = version?.writers.indexOf(put) ?? -1;
    if (version === undefined || place < 0) return;
    version.writers.splice(place, 1);
    this.#update(version);
    if (version.writers.length === 0) this.#ahead.delete(number);
  }

  /** Version `number` existed before the return of the operation. */
  #know(operation: StreamOperation, number: number): void {
    if (number <= this.#top) return;
    while (this.#failure === null && this.#top < number) {
      const version = this.#window.at(-1) as Version;
      version.bound = operation.return;
      version.boundFrom = operation;
      if (version.least > version.bound) this.#fail(version, "writer");
      const following = version.number + 1;
      const next = this.#ahead.get(following) ?? create(following, never);
      this.#ahead.delete(following);
      this.#window.push(next);
      this.#top = following - 1;
      this.#raise(next, version.least, version.lowFrom);
    }
  }

  /** At some moment between call and return the version was not `number`, though it may be before and after. */
  #refuse(put: StreamOperation, number: number): void {
    if (number < this.#base) return;
    const version = this.#find(number);
    if (version === undefined || version.least >= put.call) return;
    // The version already existed at the call, so it must have been replaced by the return.
    if (version.bound < put.call) {
      this.#know(put, number + 1);
      return;
    }
    const next = this.#find(number + 1);
    if (next === undefined || next.least > put.return) this.#raise(version, put.call, put);
    else if (next.bound > put.return) next.links = [...next.links, put];
  }

  #raise(version: Version | undefined, low: number, from: StreamOperation | null): void {
    if (version === undefined || low <= version.low) return;
    version.low = low;
    version.lowFrom = from;
    this.#update(version);
  }

  /** Recomputes the earliest start, and propagates any increase to the neighbouring versions. */
  #update(version: Version | undefined): void {
    if (version === undefined || this.#failure !== null) return;
    const least = leastOf(version);
    if (least === version.least) return;
    version.least = least;
    if (least > version.bound) {
      this.#fail(version, "order");
      return;
    }
    if (version.links.length > 0 && version.links.some((put) => put.return < least)) {
      const broken = version.links.filter((put) => put.return < least);
      version.links = version.links.filter((put) => put.return >= least);
      for (const put of broken) this.#raise(this.#find(version.number - 1), put.call, put);
    }
    // If this version never starts, later versions that are not known to exist need not start either.
    if (least < never) this.#raise(this.#find(version.number + 1), least, version.lowFrom);
  }

  #fail(version: Version | undefined, kind: VersionFailure["kind"]): void {
    if (version !== undefined) this.#failure ??= { version, kind };
  }

  /** Drops the versions that no operation can still see or have created. */
  #forget(oldest: number): void {
    const window = this.#window;
    let cut = 0;
    for (let place = 1; place < window.length - 1; place++) {
      const version = window[place] as Version;
      if (version.bound >= oldest) break;
      if (version.links.length > 0) {
        // The links still matter while this version's start may move later.
        const isFrozen = version.value !== undefined && window[place + 1]?.links.length === 0;
        if (!isFrozen) continue;
        version.links = noLinks;
      }
      cut = place;
    }
    if (cut === 0) return;
    if (cut === 1) window.shift();
    else window.splice(0, cut);
    this.#base += cut;
  }
}
