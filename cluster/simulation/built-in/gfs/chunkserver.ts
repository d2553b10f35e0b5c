// A chunkserver of the built-in GFS. `env.reach` marks a step at which the `crash` fault can kill the node. A `seal` message
// makes it copy a chunk to the replicas of the next version, after which it rejects mutations of the old one.
import type { NodeEnv, NodeName, Response } from "../../../interfaces/node-env.ts";
import { outcomeUnknown } from "../responses.ts";
import { ChunkStore, type Replica, withText } from "./chunk-store.ts";
import {
  type ChunkCall,
  chunkSize,
  type Placement,
  type Send,
  type ToChunkserver,
} from "./messages.ts";
import type { FileRules } from "./rules.ts";

type Respond = (response: Response) => void;
type Frame<Type> = ToChunkserver & { readonly type: Type };
/** A mutation that was forwarded to the secondaries. */
type Forwarded = {
  readonly placement: Placement;
  readonly offset: number;
  readonly acknowledged: Set<NodeName>;
  readonly respond: Respond;
  ticks: number;
};

const scrubEveryTicks = 5;

/**
 * Stores replicas of chunks. For chunks whose lease it holds, it chooses the offset and order of mutations, and responds when
 * all replicas have a mutation on disk. Only the client retries a mutation, which causes duplicates and holes.
 */
export class Chunkserver {
  readonly store: ChunkStore;
  readonly #env: NodeEnv;
  readonly #rules: FileRules;
  readonly #send: Send;
  readonly #masterOf: () => NodeName | null;
  readonly #leases = new Map<number, { readonly placement: Placement; readonly sentMs: number }>();
  /** Keyed by chunk, version and serial. */
  readonly #forwarded = new Map<string, Forwarded>();
  #isReady = false;
  #ticks = 0;

  constructor(env: NodeEnv, rules: FileRules, send: Send, masterOf: () => NodeName | null) {
    this.#env = env;
    this.#rules = rules;
    this.#send = send;
    this.#masterOf = masterOf;
    this.store = new ChunkStore(env, rules, () => {
      this.#isReady = true;
    });
  }

  tick(): void {
    if (++this.#ticks % scrubEveryTicks === 0) this.store.scrub();
    for (const [name, forwarded] of this.#forwarded) {
      if (++forwarded.ticks < 2) continue;
      this.#forwarded.delete(name);
      forwarded.respond(outcomeUnknown);
    }
    this.#beat();
  }

  #beat(): void {
    const master = this.#masterOf();
    if (master === null || !this.#isReady) return;
    this.#send(master, {
      type: "heartbeat",
      sentMs: this.#rules.leaseClockMs(this.#env.clock),
      ...this.store.report(),
    });
  }

  serve(call: ChunkCall, respond: Respond): void {
    const { f, id } = call;
    const replica = this.store.open(id, f.startsWith("read") ? "read" : "mutate");
    if (replica === undefined || !this.#rules.isCurrent(replica.version, call.version)) {
      respond(refusal("no-replica"));
      return;
    }
    const placement = f === "read" ? null : this.#actAsPrimary(replica);
    if (placement === undefined) respond(refusal("no-lease"));
    else if (placement === null || f === "read-tail")
      respond({ status: 200, body: { data: replica.data } });
    else this.#mutate(call, replica, placement, respond);
  }

  #actAsPrimary({ id, version }: Replica): Placement | undefined {
    // Trace before the lease check: a valid lease then held at this time, however long the process pauses afterwards.
    this.#env.trace({ kind: "asked" });
    const placement = this.#leaseOf(id, version);
    if (placement !== undefined) this.#env.trace({ kind: "primary", id, version });
    else if (!this.#leases.has(id)) this.#beat();
    return placement;
  }

  #leaseOf(id: number, version: number): Placement | undefined {
    const lease = this.#leases.get(id);
    const { holdsLease, leaseClockMs } = this.#rules;
    return lease?.placement.version === version &&
      holdsLease(leaseClockMs(this.#env.clock) - lease.sentMs)
      ? lease.placement
      : undefined;
  }

  #mutate(
    call: ChunkCall,
    { id, version, data, serial: last }: Replica,
    placement: Placement,
    respond: Respond,
  ): void {
    const { text: whole = "", offset = data.length } = call;
    if (!this.#rules.fits(offset, whole.length)) {
      respond(refusal("full"));
      return;
    }
    const [serial, text] = [last + 1, whole.slice(0, chunkSize - offset)];
    // Write locally first, so that the primary does not reuse this offset or serial after a restart.
    this.store.save({ id, version, serial, data: withText(data, offset, text) }, () => {
      this.#env.reach("before-forward");
      this.#forwarded.set(`${id}/${version}/${serial}`, {
        placement,
        offset,
        acknowledged: new Set(),
        respond,
        ticks: 0,
      });
      const frame = {
        type: "mutate",
        id,
        version,
        serial,
        offset,
        text,
        isAppend: call.f === "append",
      } as const;
      for (const secondary of placement.replicas.slice(1)) this.#send(secondary, frame);
    });
  }

  receive(from: NodeName, frame: ToChunkserver): void {
    if (!this.#isReady) return;
    if (frame.type === "mutate") this.#onMutate(from, frame);
    else if (frame.type === "mutated") this.#onMutated(from, frame);
    else if (frame.type === "leases") this.#onLeases(frame);
    else if (frame.type === "seal") this.#onSeal(from, frame);
    else this.#onCopy(frame, () => undefined);
  }

  #onMutate(primary: NodeName, frame: Frame<"mutate">): void {
    const { id, version, serial, text } = frame;
    const replica = this.store.open(id, "mutate");
    if (
      replica?.version !== version ||
      serial === replica.serial ||
      !this.#rules.isInOrder(serial, replica.serial)
    )
      return;
    this.#env.reach("before-write");
    const acknowledge = (): void => {
      this.#env.reach("before-acknowledge");
      this.#send(primary, { type: "mutated", id, version, serial });
    };
    const data = withText(replica.data, this.#rules.offsetOf(frame, replica.data.length), text);
    this.store.save({ id, version, serial, data }, acknowledge);
    if (!this.#rules.acknowledgesFromDisk()) acknowledge();
  }

  #onMutated(secondary: NodeName, { id, version, serial }: Frame<"mutated">): void {
    const name = `${id}/${version}/${serial}`;
    const forwarded = this.#forwarded.get(name);
    if (forwarded === undefined) return;
    const { placement, offset, acknowledged, respond } = forwarded;
    if (!this.#rules.mayAnswer(acknowledged.add(secondary).size, placement.replicas.length - 1))
      return;
    this.#forwarded.delete(name);
    this.#env.reach("before-answer");
    respond(
      this.#leaseOf(id, version) === undefined ? outcomeUnknown : { status: 200, body: { offset } },
    );
  }

  #onLeases({ sentMs, leases, garbage }: Frame<"leases">): void {
    for (const placement of leases) this.#leases.set(placement.id, { placement, sentMs });
    for (const [id, version] of garbage) {
      if (this.store.versionOf(id) !== version) continue;
      this.store.drop(id);
      this.#leases.delete(id);
    }
  }

  #onSeal(master: NodeName, { from, next: { id, version, replicas } }: Frame<"seal">): void {
    const replica = from === 0 ? { version: 0, data: "" } : this.store.open(id, "copy");
    if (replica === undefined || !this.#rules.isCurrent(replica.version, from)) return;
    const copy = { type: "copy", id, version, data: replica.data, master } as const;
    this.#onCopy(copy, () => {
      for (const secondary of replicas.slice(1)) this.#send(secondary, copy);
    });
  }

  #onCopy({ id, version, data, master }: Frame<"copy">, then: () => void): void {
    if (version <= this.store.versionOf(id)) return;
    this.store.save({ id, version, serial: 0, data }, () => {
      this.#send(master, { type: "copied", id, version });
      then();
    });
  }
}

function refusal(error: string): Response {
  return { status: 409, body: { error } };
}
