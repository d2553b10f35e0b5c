import { fieldsOf } from "../../base/json.ts";
import type { CheckOptions } from "../../contracts/checker.ts";
import type { Case } from "../reference.ts";
import { type Call, callsOf } from "./calls.ts";
import { keys } from "./log-broker.ts";

/** A send or a receipt. `offset` is NaN if it is unknown, and a consumer that passes a gap receives no `value`. */
export type Fact = { call: Call; step: number; key: string; offset: number; value: unknown };
export type Read = {
  assign: Call;
  reached: number;
  last: number;
  end: Call | undefined;
  node: string | undefined;
};

export function numberOf(offset: unknown, none: number = NaN): number {
  const [ms = 0, sequence = 0] = String(offset).split("-").map(Number);
  return (offset ?? null) === null ? none : ms * 1000 + sequence;
}

function stepsOf({ f, key, input, output }: Call): unknown[][] {
  if (f === "txn") return (output ?? input) as unknown[][];
  return [f === "send" ? [f, key, [output, input]] : [f, output]];
}

export const isSame = (a: Fact, b: Fact): boolean => a.key === b.key && a.value === b.value;
const polls = (call: Call): boolean => stepsOf(call).some(([f]) => f === "poll");
const names = (call: Call | undefined, key: string): boolean =>
  (fieldsOf(call?.input)["keys"] as string[]).includes(key);
export const commitIn = ({ input }: Call, key: string): number =>
  numberOf(fieldsOf(fieldsOf(input)["offsets"])[key]);
const isScan = (call?: Call): call is Call => fieldsOf(call?.input)["seek"] === "beginning";

/** States each rule as a search over all facts. It relies on the broker's single group, and on members that read every partition. */
export abstract class BasicDefinition {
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

  /** The findings if compaction may explain why `by` lacks this message, and otherwise null. */
  abstract compacted(fact: Fact, offset: number, by?: Call): string[] | null;
  abstract divergence(send: Fact): string[];
  /** Whether the call is a transaction that commits what it polled. */
  abstract isProcessing(call: Call): boolean;
  abstract commitOf(call: Call, key: string): number;
  abstract settledAt(call: Call): number;
  abstract excuseFor(send: Fact, read?: Read): string[] | null;
  abstract union(send: Fact): Generator<string>;

  isBlind(call: Call): boolean {
    const isRecorded = this.isProcessing(call) && stepsOf(call).every((step) => step.length > 1);
    return call.type === "info" && polls(call) && this.isMember(call) && !isRecorded;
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
      const divergence = this.divergence(send);
      yield* divergence;
      const loss = divergence.includes("unreplicated-message") ? [] : [...this.loss(send)];
      yield* loss;
      if (loss.every((name) => name === "unknown")) yield* this.union(send);
      if (this.goesBack(send)) yield "send-rewind";
    }
    if (!this.options["groups"] && this.all("committed").some((one) => this.losesCommit(one)))
      yield "lost-commit";
    if (!this.options["groups"] && this.all("committed").some((one) => this.isBeyondEnd(one)))
      yield "phantom-commit";
    if (this.all("offsets").length > 0) yield* this.beyondJepsen();
    if (this.isReadCommitted && this.calls.some((call) => this.closesCycle([call])))
      yield "read-cycle";
  }

  *beyondJepsen(): Generator<string> {
    const acknowledged = this.sends.filter(({ call }) => call.type === "ok");
    for (const a of acknowledged) {
      if (
        acknowledged.some(
          (b) => a.key === b.key && a.call.end < b.call.start && a.offset > b.offset,
        )
      )
        yield "send-rewind";
    }
    if (this.receipts.some(({ call, key }) => !names(this.openingOf(call), key)))
      yield "unassigned-read";
  }

  isVacuous(): boolean {
    const reads = keys.flatMap((key) => this.reads(key));
    const finals = reads.filter(({ assign, end }) => end && this.isFinal(assign));
    const finalAt = Math.min(...finals.map(({ assign }) => assign.start));
    const isEarly = ({ type, start }: Call) => type === "ok" && start < finalAt;
    if (!this.all("subscribe").some(isEarly)) return this.receipts.length === 0;
    if (!this.receipts.some(({ call }) => isEarly(call) && this.isMember(call))) return true;
    const commits = this.calls.filter(({ f }) => f === "commit");
    return (
      commits.length > 0 &&
      !this.calls.some((one) => isEarly(one) && keys.some((key) => this.commitOf(one, key) >= 0))
    );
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

  openingOf(call: Call): Call | undefined {
    return this.before(call, ({ f }) => f === "assign" || f === "subscribe");
  }

  isMember(call: Call): boolean {
    return this.openingOf(call)?.f === "subscribe";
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

  isKept(key: string, offset: number, by?: Call): boolean {
    const later = this.all("offsets", key).filter(({ start }) => by && start > by.end);
    return (
      offset < Infinity && later.some(({ output }) => numberOf(fieldsOf(output)["first"]) <= offset)
    );
  }

  hasExpired(key: string, offset: number, by?: Call): boolean {
    const { first } = fieldsOf(this.all("offsets", key).at(-1)?.output);
    return (
      this.options["retention"] === true &&
      offset < numberOf(first) &&
      !this.isKept(key, offset, by)
    );
  }

  *unlessExpired(name: string, key: string, offset: number, by: Call): Generator<string> {
    if (this.hasExpired(key, offset, by)) return;
    yield this.isKept(key, offset, by) || !this.options["retention"] ? name : "unknown";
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
    const isInside =
      value !== undefined &&
      move !== this.moves.find((one) => one.call === call && one.step === step && one.key === key);
    if (value !== undefined && offset <= position) yield "poll-rewind";
    for (const one of this.placed.filter((other) => other.key === key && other.offset > position)) {
      const isPassed = value === undefined ? one.offset <= offset : one.offset < offset;
      if (isPassed && this.committed.some((send) => isSame(send, one))) {
        const excuse = this.compacted(one, one.offset, call);
        yield* excuse ?? this.unlessExpired("poll-skip", key, one.offset, call);
        if (isInside && excuse === null) yield "unknown";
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
      const node = (own.findLast(polls) ?? bounds)?.node;
      return { assign, node, reached: reachedBy(Infinity), last: first > last ? -1 : last, end };
    });
  }

  finalRead(key: string): Read | undefined {
    return this.reads(key).findLast(({ assign, end }) => end && this.isFinal(assign));
  }

  isHeld(send: Fact): boolean {
    const since = this.finalRead(send.key)?.assign.start ?? Infinity;
    return this.receipts
      .filter((one) => isSame(one, send) && one.call.type === "ok")
      .some(({ call }) => {
        const [opening, reset] = [this.openingOf(call), this.resetOf(call)];
        if (this.all("offsets").length > 0) return isScan(reset) && reset.start >= since;
        return opening?.f === "assign" && this.isFinal(opening);
      });
  }

  *loss(send: Fact): Generator<string> {
    if (this.isHeld(send)) return;
    const [read, offset] = [this.finalRead(send.key), this.offsetOf(send)];
    const wasPolled = this.receipts.some((one) => isSame(one, send));
    if (read && this.hasExpired(send.key, offset, read.end)) return;
    const isDue = !read || this.proofs(send).some(({ end }) => end < read.assign.start);
    if (wasPolled && !isDue) return;
    const excuse = this.excuseFor(send, read);
    if (excuse !== null) yield* excuse;
    else if (read?.end === undefined) {
      yield !wasPolled && this.wasPassed(send.key, offset) ? "lost-message" : "unknown";
    } else if (isDue) {
      const isPartial = this.sends.some((one) => one.call === send.call && this.isHeld(one));
      const name = wasPolled || offset <= read.reached ? "lost-message" : "unseen-message";
      const mayBeRetry = Number.isNaN(send.offset) && this.options["delivery"];
      const original = mayBeRetry ? Infinity : offset;
      yield* this.unlessExpired(
        isPartial ? "partial-transaction" : name,
        send.key,
        original,
        read.end,
      );
    } else yield "unknown";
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

  losesCommit({ key = "", output, start, end }: Call): boolean {
    const listed = numberOf(output, -1);
    const below = this.placed.filter((one) => one.key === key && one.offset <= listed);
    const floor = Math.max(-1, ...below.map(({ offset }) => offset));
    const isGroupPoll = (call: Call) => polls(call) && this.isMember(call);
    return this.calls
      .filter(({ type }) => type !== "fail")
      .some((commit) => {
        if (!(this.settledAt(commit) < start && this.commitOf(commit, key) > listed)) return false;
        const between = this.calls.filter((one) => one.start < end && one.end > commit.start);
        const rivals = between.filter(
          (one) => one.type !== "fail" && this.settledAt(one) >= commit.start,
        );
        const unknown = rivals.filter((one) => this.isBlind(one) || !this.isProcessing(one));
        if (listed >= 0 && unknown.some((one) => one.f === "txn" && isGroupPoll(one))) return false;
        const mayRise = between
          .filter(isGroupPoll)
          .some(
            (call) =>
              this.isBlind(call) ||
              this.receipts.some(
                (one) => one.call === call && one.key === key && one.offset === floor,
              ),
          );
        return !rivals
          .map((one) => this.commitOf(one, key))
          .some((offset) => offset <= listed && (mayRise || offset >= floor));
      });
  }

  isBeyondEnd({ key = "", output, end }: Call): boolean {
    const bounds = this.all("offsets", key).findLast(({ start }) => start > end);
    const { first, last } = fieldsOf(bounds?.output);
    const known = [
      numberOf(last),
      ...[...this.placed, ...this.moves]
        .filter((one) => one.key === key)
        .map(({ offset }) => offset),
      ...this.calls.filter(({ type }) => type !== "fail").map((one) => commitIn(one, key)),
    ];
    return (
      numberOf(first) <= numberOf(last) && !known.some((offset) => offset >= numberOf(output, -1))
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
