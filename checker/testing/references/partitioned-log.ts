import { fieldsOf } from "../../base/json.ts";
import type { CheckOptions } from "../../contracts/checker.ts";
import type { Random } from "../random.ts";
import type { Case, Reference } from "../reference.ts";
import { type Call, callsOf } from "./calls.ts";
import { defects, simulateLog } from "./log-broker.ts";

export const reference: Reference = {
  generate(random) {
    const options = randomGuarantees(random);
    const defect = random.chance(0.2) ? null : random.pick(defects);
    return { options, ops: simulateLog(random, options, defect) };
  },
  holds: (one) => findingsOf(one).every((name) => name === "unknown"),
  isUndecided: (one) => findingsOf(one).join() === "unknown",
};

export function randomGuarantees(random: Random): CheckOptions {
  return {
    ...(random.chance(0.25) && { delivery: "at-least-once" }),
    ...(random.chance(0.25) && { isolation: "read-uncommitted" }),
    ...(random.chance(0.25) && { groups: "shared" }),
    ...(random.chance(0.2) && { retention: true }),
  };
}

/** The sorted classes of a history's anomalies; only "unknown" if it has none and is undecided. */
export function findingsOf(one: Case): string[] {
  const found = new Set(new Definition(one).findings());
  if (found.size > 1) found.delete("unknown");
  return [...found].sort();
}

/** A send or a receipt. `offset` is NaN if it is unknown, and a consumer that passes a gap receives no `value`. */
type Fact = { call: Call; step: number; key: string; offset: number; value: unknown };
type Read = { assign: Call; reached: number; last: number; end: Call | undefined };

function numberOf(offset: unknown, none = NaN): number {
  const [ms = 0, sequence = 0] = String(offset).split("-").map(Number);
  return (offset ?? null) === null ? none : ms * 1000 + sequence;
}

function stepsOf({ f, key, input, output }: Call): unknown[][] {
  if (f === "txn") return (output ?? input) as unknown[][];
  return [f === "send" ? [f, key, [output, input]] : [f, output]];
}

const isSame = (a: Fact, b: Fact): boolean => a.key === b.key && a.value === b.value;
const polls = (call: Call): boolean => stepsOf(call).some(([f]) => f === "poll");
const isScan = (call?: Call): call is Call => fieldsOf(call?.input)["seek"] === "beginning";

/** States each rule as a search over all facts. It relies on the broker's single group, and on consumers that read every partition. */
class Definition {
  readonly calls: Call[];
  readonly options: CheckOptions;
  readonly isReadCommitted: boolean;
  readonly sends: Fact[] = [];
  readonly moves: Fact[] = [];
  readonly receipts: Fact[];
  readonly committed: Fact[];
  readonly placed: Fact[];

  constructor({ ops, options }: Case) {
    this.calls = callsOf(ops);
    this.options = options;
    this.isReadCommitted = options["isolation"] === undefined;
    for (const call of this.calls) {
      for (const [step, [f, first, second]] of stepsOf(call).entries()) {
        const fact = (key: unknown, [offset, value]: unknown[]): Fact => ({
          call,
          step,
          key: String(key),
          offset: numberOf(offset),
          value,
        });
        if (f === "send")
          this.sends.push(fact(first, Array.isArray(second) ? second : [null, second]));
        const lists = Object.entries(f === "poll" ? fieldsOf(first) : {}) as [
          string,
          unknown[][],
        ][];
        this.moves.push(...lists.flatMap(([key, pairs]) => pairs.map((pair) => fact(key, pair))));
      }
    }
    this.receipts = this.moves.filter(({ value }) => value !== undefined);
    this.committed = this.sends.filter((send) => this.proofs(send).length > 0);
    this.placed = [...this.receipts, ...this.committed.filter(({ offset }) => offset >= 0)];
  }

  *findings(): Generator<string> {
    for (const a of this.placed) {
      for (const b of this.placed.filter(({ key }) => key === a.key)) {
        if (a.offset === b.offset && a.value !== b.value) yield "conflicting-offset";
        if (a.offset !== b.offset && isSame(a, b) && !this.options["delivery"])
          yield "duplicate-message";
      }
    }
    for (const receipt of this.receipts) yield* this.source(receipt);
    for (const move of this.moves) yield* this.order(move);
    for (const send of this.committed) {
      const loss = [...this.loss(send)];
      yield* loss;
      if (loss.every((name) => name === "unknown")) yield* this.union(send);
      if (this.goesBack(send)) yield "send-rewind";
    }
    if (!this.options["groups"] && this.all("committed").some((one) => this.losesCommit(one)))
      yield "lost-commit";
    if (this.isReadCommitted && this.calls.some((call) => this.closesCycle([call])))
      yield "read-cycle";
  }

  all(f: string, key?: string): Call[] {
    return this.calls.filter(
      (one) => one.f === f && one.type === "ok" && (key ?? one.key) === one.key,
    );
  }

  sendOf(fact: Fact): Call | undefined {
    return this.sends.find((send) => isSame(send, fact))?.call;
  }

  offsetOf(fact: Fact): number {
    return Math.min(...this.placed.filter((one) => isSame(one, fact)).map(({ offset }) => offset));
  }

  proofs({ call }: Fact): Call[] {
    if (call.type === "ok") return [call];
    if (call.type === "fail" || (call.f === "txn" && !this.isReadCommitted)) return [];
    return this.receipts.filter((one) => this.sendOf(one) === call).map((one) => one.call);
  }

  before(call: Call, matches: (one: Call) => boolean): Call | undefined {
    return this.calls.findLast(
      (one) => one.process === call.process && one.start < call.start && matches(one),
    );
  }

  isMember(call: Call): boolean {
    return this.before(call, ({ f }) => f === "assign" || f === "subscribe")?.f === "subscribe";
  }

  resetOf(call: Call): Call | undefined {
    return this.before(call, ({ f, type }) =>
      ["assign", "subscribe", "crash", ...(type === "ok" ? [] : ["poll", "txn"])].includes(f),
    );
  }

  *source(receipt: Fact): Generator<string> {
    const send = this.sendOf(receipt);
    const isEarly = (one: Fact) => isSame(one, receipt) && one.call.end < (send?.start ?? 0);
    if (send === receipt.call && this.isReadCommitted) yield "uncommitted-read";
    if (send === undefined || this.receipts.some(isEarly)) yield "phantom-message";
    else if (send.type === "fail" && send.f === "send") yield "failed-send-read";
    else if (send.type === "fail" && this.isReadCommitted) yield "uncommitted-read";
  }

  hasExpired(key: string, offset: number): boolean {
    const { first } = fieldsOf(this.all("offsets", key).at(-1)?.output);
    return this.options["retention"] === true && offset < numberOf(first);
  }

  *unlessExpired(name: string, key: string, offset: number, by: Call): Generator<string> {
    if (this.hasExpired(key, offset)) return;
    const isKept =
      offset < Infinity && this.all("offsets", key).some(({ start }) => start > by.end);
    yield isKept || !this.options["retention"] ? name : "unknown";
  }

  *order(move: Fact): Generator<string> {
    const { call, key, offset, value, step } = move;
    const [isMember, reset] = [this.isMember(call), this.resetOf(call)];
    if (isMember && this.options["groups"]) return;
    let position = isScan(reset) ? -1 : NaN;
    for (const one of this.moves.slice(0, this.moves.indexOf(move))) {
      const isOwn = isMember
        ? one.call === call && one.step === step
        : this.resetOf(one.call) === reset;
      if (isOwn && one.key === key && !(one.value === undefined && one.offset < position))
        position = one.offset;
    }
    if (value !== undefined && offset <= position) yield "poll-rewind";
    for (const one of this.placed.filter((other) => other.key === key && other.offset > position)) {
      const isPassed = value === undefined ? one.offset <= offset : one.offset < offset;
      if (isPassed && this.committed.some((send) => isSame(send, one))) {
        yield* this.unlessExpired("poll-skip", key, one.offset, call);
      }
    }
  }

  goesBack(send: Fact): boolean {
    const at = (one: Fact) =>
      one.offset >= 0 || this.options["delivery"] ? one.offset : this.offsetOf(one);
    return this.committed
      .slice(0, this.committed.indexOf(send))
      .filter(({ key, call }) => key === send.key && call.process === send.call.process)
      .some((one) => at(one) < Infinity && at(one) >= at(send));
  }

  isFinal(assign: Call): boolean {
    return this.sends.every(({ call }) => call.type !== "ok" || call.end < assign.start);
  }

  reads(key: string): Read[] {
    return this.calls.filter(isScan).map((assign) => {
      const own = this.calls.filter((call) => call.type === "ok" && this.resetOf(call) === assign);
      const moves = this.moves.filter((one) => one.key === key && own.includes(one.call));
      const reachedBy = (start: number) =>
        Math.max(-1, ...moves.filter(({ call }) => call.start <= start).map((one) => one.offset));
      const bounds = own.find((call) => call.f === "offsets" && call.key === key);
      const [first = 0, last = 0] = ["first", "last"].map((name) =>
        numberOf(fieldsOf(bounds?.output)[name], -1),
      );
      const end = own.find(
        ({ start }) =>
          bounds && start >= bounds.start && (first > last || reachedBy(start) >= last),
      );
      return { assign, reached: reachedBy(Infinity), last: first > last ? -1 : last, end };
    });
  }

  finalRead(key: string): Read | undefined {
    return this.reads(key).findLast(({ assign, end }) => end && this.isFinal(assign));
  }

  isHeld(send: Fact): boolean {
    const since =
      this.finalRead(send.key)?.assign.start ?? (this.all("offsets").length > 0 ? Infinity : 0);
    return this.receipts
      .filter((one) => isSame(one, send) && one.call.type === "ok")
      .map(({ call }) => this.resetOf(call))
      .some((assign) => isScan(assign) && this.isFinal(assign) && assign.start >= since);
  }

  *loss(send: Fact): Generator<string> {
    if (this.isHeld(send)) return;
    const [read, offset] = [this.finalRead(send.key), this.offsetOf(send)];
    const wasPolled = this.receipts.some((one) => isSame(one, send));
    if (read?.end === undefined) {
      yield !wasPolled && this.wasPassed(send.key, offset) ? "lost-message" : "unknown";
    } else if (this.proofs(send).some(({ end }) => end < read.assign.start)) {
      const isPartial = this.sends.some((one) => one.call === send.call && this.isHeld(one));
      const name = wasPolled || offset <= read.reached ? "lost-message" : "unseen-message";
      const mayBeRetry = Number.isNaN(send.offset) && this.options["delivery"];
      const original = mayBeRetry && !this.hasExpired(send.key, offset) ? Infinity : offset;
      yield* this.unlessExpired(
        isPartial ? "partial-transaction" : name,
        send.key,
        original,
        read.end,
      );
    } else if (!wasPolled && !this.hasExpired(send.key, offset)) yield "unknown";
  }

  wasPassed(key: string, offset: number): boolean {
    if (this.options["retention"]) return false;
    if (this.reads(key).some(({ reached }) => reached >= offset)) return true;
    const mayJump = (call: Call) =>
      call.f === "subscribe" ||
      fieldsOf(call.input)["seek"] === "end" ||
      (polls(call) && call.type !== "ok");
    if (this.options["groups"] || this.calls.some(mayJump)) return false;
    return this.receipts.some((one) => one.key === key && one.offset >= offset);
  }

  *union(send: Fact): Generator<string> {
    const offset = this.offsetOf(send);
    if (this.all("subscribe").length === 0 || this.hasExpired(send.key, offset)) return;
    if (this.receipts.some((one) => isSame(one, send) && this.isMember(one.call))) return;
    const blind = this.calls.filter(
      (call) => call.type === "info" && polls(call) && this.isMember(call),
    );
    const past = this.all("committed", send.key).filter(({ output }) => numberOf(output) >= offset);
    const isLate = send.call.type !== "ok" && offset > (this.finalRead(send.key)?.last ?? Infinity);
    if (past.length === 0 && !isLate) yield "unknown";
    for (const listing of past.filter(({ end }) => blind.every(({ start }) => start > end))) {
      yield* this.unlessExpired("missed-message", send.key, offset, listing);
    }
  }

  losesCommit({ key = "", output, start, end }: Call): boolean {
    const listed = numberOf(output, -1);
    const offsetOf = (call: Call) =>
      call.f === "txn" && polls(call) && this.isMember(call)
        ? 0
        : numberOf(fieldsOf(fieldsOf(call.input)["offsets"])[key]);
    const lowering = this.calls.filter(
      (one) => one.type !== "fail" && one.start < end && offsetOf(one) <= listed,
    );
    return this.all("commit").some(
      (commit) =>
        commit.end < start &&
        offsetOf(commit) > listed &&
        lowering.every((one) => one.end < commit.start),
    );
  }

  closesCycle(path: readonly Call[]): boolean {
    const read = this.receipts.filter(({ call }) => call === path.at(-1) && call.type !== "fail");
    return [...new Set(read.flatMap((one) => this.sendOf(one) ?? []))].some((writer) =>
      path.includes(writer)
        ? path.length > 1 && writer === path[0]
        : this.closesCycle([...path, writer]),
    );
  }
}
