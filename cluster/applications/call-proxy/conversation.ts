// An aim is a fault that waits for one named call, and "hits" it. A gate holds every call with its name, which pauses a worker.
// To "list" a call is to add it to the proxy's log. Marks are the numbers of a trial's unique values that a call contains. An
// `opaque` connection is one that the proxy cannot parse, so it passes unread.
import { canHit, type SeenCall } from "../../interfaces/named-calls.ts";
import type { ArmedAim } from "./armed-aim.ts";
import type { CallBuffer } from "./call-buffer.ts";
import { knownProtocols } from "./known-protocols.ts";
import { Pipe, type Reading, type Sink } from "./pipe.ts";
import {
  addMarks,
  type Call,
  type Outcome,
  type Protocol,
  type Side,
  type TlsRequest,
  Unreadable,
  usesTls,
  type Wire,
} from "./protocol.ts";
import { TlsAttempt, type TlsPolicy } from "./tls-policy.ts";

export type Context = {
  readonly origin: Pick<SeenCall, "caller" | "callee" | "node" | "connection">;
  readonly log: CallBuffer;
  readonly tls: TlsPolicy;
  readonly sessions: Wire["sessions"];
  aim(): ArmedAim | undefined;
  gate(): ArmedAim | undefined;
  nowMs(): number;
};

export type Transport = Readonly<Record<Side, Sink>> & {
  cut(how: "reset" | "close"): void;
  /** A hold has ended, so the pipes accept bytes again. */
  resume(): void;
  /** `unread` is the start of the caller's handshake. No more bytes arrive before `done`, which is called later. */
  decrypt(request: TlsRequest, unread: Buffer, done: (isPlain: boolean) => void): void;
};

const openingBytesMax = 16;
const unknownProtocol = "its protocol is not supported";

/** Reads the calls of one connection, and applies the gate and the aim to them. It does no I/O. */
export class Conversation implements Wire {
  readonly requests: Pipe;
  readonly responses: Pipe;
  readonly tls: TlsAttempt;
  readonly sessions: Wire["sessions"];
  readonly #context: Context;
  readonly #transport: Transport;
  /** The calls that are not listed yet, oldest first, with their times. */
  readonly #inFlight = new Map<Call, number>();
  readonly #held = new WeakSet<Call>();
  #protocol: Protocol | "opaque" | undefined;
  /** The first bytes, while they are too few to show the protocol. */
  #opening: { readonly side: Side; readonly bytes: Buffer } | undefined;

  constructor(context: Context, transport: Transport) {
    this.#context = context;
    this.#transport = transport;
    // Any other error's message could quote the traffic.
    const onError = (error: unknown) =>
      this.#passUnread(
        error instanceof Unreadable ? error.message : "some of its traffic could not be parsed",
      );
    this.requests = new Pipe(transport.requests, onError);
    this.responses = new Pipe(transport.responses, onError);
    this.tls = new TlsAttempt(context.tls);
    this.sessions = context.sessions;
  }

  receive(side: Side, bytes: Buffer): void {
    if (this.#opening !== undefined && this.#opening.side !== side) this.losePatience();
    if (this.#protocol === undefined) this.#recognize(side, bytes);
    else this[side].receive(bytes);
  }

  end(side: Side): void {
    if (this.#opening !== undefined) this.losePatience();
    this.tls.settle(side === "requests" ? "refused" : "unknown");
    this[side].end();
  }

  /** How long incomplete bytes may wait for their rest. The sender may itself be waiting for a reply to them. */
  get patienceMs(): number | undefined {
    if (this.#opening !== undefined) return 100;
    if (this.#waitingPipes().some((pipe) => pipe.mayAwaitReply)) return 20;
    return this.#waitingPipes().length > 0 ? 2000 : undefined;
  }

  losePatience(): void {
    if (this.#opening !== undefined) this.#passUnread(unknownProtocol);
    for (const pipe of this.#waitingPipes()) {
      pipe.release();
      pipe.flush();
    }
  }

  close(hit?: "aborted"): void {
    this.requests.close();
    this.responses.close();
    for (const call of this.#inFlight.keys()) this.#list(call, undefined, hit);
  }

  cut(how: "reset" | "close"): void {
    this.close("aborted");
    this.#transport.cut(how);
  }

  *decrypt(request: TlsRequest): Reading<boolean> {
    if (!this.tls.begin()) return false;
    let result: boolean | undefined;
    this.#transport.decrypt(request, this.requests.removeUnread(), (isPlain) => {
      result = isPlain;
      this.requests.advance();
    });
    while (result === undefined) yield;
    return result;
  }

  *awaitRequest(): Reading {
    yield* this.requests.peek();
    if (this.#aims().some((armed) => armed.watches("requests"))) this.requests.withhold();
  }

  *awaitResponse(): Reading {
    yield* this.responses.peek();
    // The aim may be younger than the request, as for a worker that blocks on an empty queue.
    for (const armed of this.#aims()) {
      const [next] = this.#inFlight.keys();
      if (armed.watches("responses") && next?.named.name === armed.aim.name)
        this.responses.withhold();
    }
  }

  open(call: Call): void {
    this.#inFlight.set(call, this.#context.nowMs());
    this.#context.log.pending.add(this.#oldest);
    // The body of another call may be a stream.
    if (!this.#aims().some(({ aim }) => aim.name === call.named.name)) this.requests.release();
    if (call.transaction !== undefined)
      addMarks(call.marks, addMarks(call.transaction.marks, call.marks.splice(0)));
  }

  *send(call: Call): Reading<boolean> {
    const armed = this.#aimAt("requests", call);
    if (armed !== undefined && (yield* this.#hit(armed, this.requests, call))) return true;
    this.requests.release();
    return false;
  }

  *complete(call: Call, outcome: Outcome): Reading<boolean> {
    const { transaction, named } = call;
    if (outcome.failure) outcome.isEmpty = !outcome.isPartial;
    if (outcome.failure && this.#held.has(call))
      this.#context.log.failedLater.push({ name: named.name, failure: outcome.failure });
    if (transaction !== undefined) {
      addMarks(transaction.marks, outcome.marks);
      if (named.kind === "step" && !outcome.isEmpty) transaction.hasChangedData = true;
      if (named.kind === "write" && transaction.hasChangedData && !outcome.failure)
        outcome.isEmpty = false;
    }
    const armed = this.#aimAt("responses", call, outcome);
    if (armed === undefined) this.#list(call, outcome);
    else if (yield* this.#hit(armed, this.responses, call, outcome)) return true;
    this.responses.release();
    return false;
  }

  forget(call: Call): void {
    this.#land(call);
    this.#context.aim()?.uncount(call);
    this.responses.release();
  }

  /** A message that has partly passed uses up its occurrence, so that the fault does not hit another call in its place. */
  #aimAt(side: Side, call: Call, outcome?: Outcome): ArmedAim | undefined {
    if (!this.#inFlight.has(call)) return undefined;
    for (const armed of this.#aims()) {
      const isDue = armed.watches(side) && armed.count(call, outcome) && this[side].isWithholding;
      if (isDue && canHit(armed.aim.fault, call.named)) return armed;
    }
    return undefined;
  }

  /** Returns whether the fault is an error, which only the protocol can cause. */
  *#hit(armed: ArmedAim, pipe: Pipe, call: Call, outcome?: Outcome): Reading<boolean> {
    const { fault, isGate } = armed.aim;
    // The aim may have counted the request before the gate stopped the response.
    if (isGate) this.#context.aim()?.uncount(call);
    this.#list(call, outcome, isGate ? "paused" : fault);
    if (fault === "hold-before" && !isGate) this.#held.add(call);
    if (fault.startsWith("hold")) yield* this.#hold(armed, pipe);
    else if (fault.startsWith("reset")) this.cut("reset");
    else if (fault === "close-after") this.cut("close");
    else return true;
    return false;
  }

  *#hold(armed: ArmedAim, pipe: Pipe): Reading {
    const { connection } = this.#context.origin;
    armed.held.set(connection, () => {
      pipe.advance();
      this.#transport.resume();
    });
    pipe.isHeld = true;
    while (armed.held.has(connection)) yield;
    pipe.isHeld = false;
  }

  #list(call: Call, outcome?: Outcome, hit?: SeenCall["hit"]): void {
    if (!this.#inFlight.has(call)) return;
    this.#context.log.add({ ...this.#describe(call, outcome), ...(hit !== undefined && { hit }) });
    this.#land(call);
  }

  #land(call: Call): void {
    this.#inFlight.delete(call);
    if (this.#inFlight.size === 0) this.#context.log.pending.delete(this.#oldest);
  }

  readonly #oldest = (): SeenCall[] => {
    const [call] = this.#inFlight.keys();
    return call ? [this.#describe(call)] : [];
  };

  #describe(call: Call, outcome?: Outcome): SeenCall {
    const atMs = this.#inFlight.get(call) as number;
    return {
      atMs,
      tookMs: this.#context.nowMs() - atMs,
      marks: call.marks,
      responseMarks: outcome?.marks ?? [],
      isEmpty: outcome?.isEmpty ?? false,
      ...(outcome?.failure && { failure: outcome.failure }),
      ...(call.location && { location: call.location }),
      ...(call.transaction?.id && { transaction: call.transaction.id }),
      ...this.#context.origin,
      ...call.named,
    };
  }

  /** The gate is first, so that the aim never counts a call that the gate stops. */
  #aims(): ArmedAim[] {
    const own = this.#context.origin.connection;
    return [this.#context.gate(), this.#context.aim()].filter(
      (armed): armed is ArmedAim => armed !== undefined && (armed.aim.connection ?? own) === own,
    );
  }

  #waitingPipes(): Pipe[] {
    return [this.requests, this.responses].filter((pipe) => pipe.withheldBytes > 0 && !pipe.isHeld);
  }

  #recognize(side: Side, added: Buffer): void {
    const bytes = Buffer.concat([this.#opening?.bytes ?? Buffer.alloc(0), added]);
    const head = bytes.toString("latin1", 0, openingBytesMax);
    this.#opening = { side, bytes };
    const candidates = knownProtocols.filter(({ opensWith }) => opensWith === side);
    const protocol = candidates.find(({ opening }) => opening.test(head));
    const mayGrow = candidates.some(({ partialOpening }) => partialOpening.test(head));
    if (protocol !== undefined) this.#start(protocol);
    else if (head.startsWith("\x16\x03")) this.#passUnread(usesTls);
    else if (!mayGrow || head.length === openingBytesMax) this.#passUnread(unknownProtocol);
  }

  #start(protocol: Protocol | "opaque"): void {
    const opening = this.#opening;
    const parsers = protocol === "opaque" ? undefined : protocol.read(this);
    this.#opening = undefined;
    this.#protocol = protocol;
    this.requests.setParser(parsers?.requests());
    this.responses.setParser(parsers?.responses());
    if (opening !== undefined) this[opening.side].receive(opening.bytes);
  }

  #passUnread(reason: string): void {
    const { caller, callee } = this.#context.origin;
    this.#context.log.addOpaque({ caller, callee, reason });
    this.tls.settle("unknown");
    for (const call of this.#inFlight.keys()) this.#list(call);
    this.#start("opaque");
    this.requests.advance();
    this.responses.advance();
  }
}
