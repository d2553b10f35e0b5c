import { fieldsOf } from "../../base/json.ts";
import type { CheckOptions } from "../../contracts/checker.ts";
import type { Random } from "../random.ts";
import type { Case, Reference } from "../reference.ts";
import type { Call } from "./calls.ts";
import { defects, keys, simulateLog } from "./log-broker.ts";
import {
  BasicDefinition,
  commitIn,
  type Fact,
  isSame,
  numberOf,
  type Read,
} from "./log-definition.ts";

export const reference: Reference = {
  generate(random) {
    const defect = random.chance(0.2) ? null : random.pick(defects);
    const options = {
      ...randomGuarantees(random),
      ...((defect === "unfenced" || defect === "torn") && { processing: "exactly-once" }),
      ...(defect === "diverge" && random.chance(0.7) && { compareReplicas: true }),
    };
    return { options, ops: simulateLog(random, options, defect) };
  },
  holds: (one) => findingsOf(one).every((name) => name === "unknown" || name === "vacuous"),
  isUndecided: (one) => findingsOf(one).join() === "unknown",
};

export function randomGuarantees(random: Random): CheckOptions {
  return {
    ...(random.chance(0.25) && { delivery: "at-least-once" }),
    ...(random.chance(0.25) && { isolation: "read-uncommitted" }),
    ...(random.chance(0.25) && { groups: "shared" }),
    ...(random.chance(0.2) && { retention: true }),
    ...(random.chance(0.25) && { compaction: true }),
    ...(random.chance(0.15) && { processing: "exactly-once" }),
    ...(random.chance(0.15) && { compareReplicas: true }),
  };
}

/** The sorted classes of a history's anomalies; if it has none, its verdict unless that is valid. */
export function findingsOf(one: Case): string[] {
  const definition = new Definition(one);
  const found = new Set(definition.findings());
  if (found.size === 0 && definition.isVacuous()) return ["vacuous"];
  if (found.size > 1) found.delete("unknown");
  return [...found].sort();
}

/** Adds the rules for compaction, exactly-once processing and replicas. */
class Definition extends BasicDefinition {
  override *findings(): Generator<string> {
    yield* super.findings();
    const processed = this.processed();
    for (const a of processed) {
      const copies = processed.filter((b) => b !== a && isSame(a, b) && a.offset === b.offset);
      if (copies.some((b) => b.call === a.call)) yield "unknown";
      const again = copies.filter((b) => a.call.start < b.call.start);
      const lower = this.calls.filter(
        (one) => one.type !== "fail" && commitIn(one, a.key) < a.offset && one.end > a.call.start,
      );
      if (again.some((b) => lower.every(({ start }) => start > a.call.end && start > b.call.end)))
        yield "reprocessed-message";
    }
    for (const key of this.options["compareReplicas"] ? keys : []) {
      const begun = this.reads(key).filter(({ assign, node }) => node && this.isFinal(assign));
      if (new Set(begun.map(({ node }) => node)).size > this.replicas(key).length) yield "unknown";
    }
  }

  override isVacuous(): boolean {
    if (this.options["processing"] && this.processed().length === 0) return true;
    if (
      this.options["compareReplicas"] &&
      this.receipts.some(({ key }) => this.replicas(key).length < 2)
    )
      return true;
    return super.isVacuous();
  }

  isProcessing(call: Call): boolean {
    return "processing" in this.options && call.f === "txn" && this.isMember(call);
  }

  processed(): Fact[] {
    return this.receipts.filter(
      (one) => this.isProcessing(one.call) && this.proofs(one).length > 0,
    );
  }

  commitOf(call: Call, key: string): number {
    if (call.type === "fail" || !this.isProcessing(call)) return commitIn(call, key);
    return this.receipts.findLast((one) => one.call === call && one.key === key)?.offset ?? NaN;
  }

  *union(send: Fact): Generator<string> {
    const listed = this.all("committed", send.key).map(({ output }) => numberOf(output, -1));
    const due = Math.max(this.finalRead(send.key)?.last ?? Infinity, ...listed);
    const offset = this.lastCopy(send, (one) => one.offset <= due);
    if (this.all("subscribe").length === 0) return;
    const counts = (call: Call) =>
      this.isMember(call) && !(call.type === "fail" && this.isProcessing(call));
    const receipts = this.receipts.filter((one) => isSame(one, send) && counts(one.call));
    const isUnseen = ({ call }: Fact) =>
      call.type === "info" &&
      this.isProcessing(call) &&
      this.sends.some((one) => one.call === call) &&
      !this.receipts.some((one) => this.sendOf(one) === call);
    if (!receipts.every(isUnseen)) return;
    const blind = this.calls.filter((call) => this.isBlind(call));
    const past = this.all("committed", send.key).filter(({ output }) => numberOf(output) >= offset);
    const isLate = send.call.type !== "ok" && offset > (this.finalRead(send.key)?.last ?? Infinity);
    const [listing] = past
      .filter(({ end }) => blind.every(({ start }) => start > end))
      .sort((a, b) => a.end - b.end);
    if (this.hasExpired(send.key, offset, listing) || (past.length === 0 && isLate)) return;
    const excuse = this.compacted(send, offset, listing);
    if (excuse !== null) yield* excuse;
    else if (listing) {
      for (const names of [
        [...this.unlessExpired("missed-message", send.key, offset, listing)],
        ...receipts.map(({ call }) => [...this.uncommitted(call, listing)]),
      ]) {
        if (names.includes("unknown")) yield "unknown";
        if (!names.includes("missed-message")) return;
      }
      yield "missed-message";
    } else if (past.length === 0) yield "unknown";
  }

  /** The findings if the transaction may have committed before the listing, with `missed-message` if it cannot have. */
  *uncommitted(call: Call, listing: Call): Generator<string> {
    for (const send of this.sends.filter((one) => one.call === call)) {
      const [read, offset] = [this.finalRead(send.key), send.offset >= 0 ? send.offset : Infinity];
      if (!read?.end || read.assign.start < listing.end) yield "unknown";
      else
        yield* this.compacted(send, offset, read.end) ??
          this.unlessExpired("missed-message", send.key, offset, read.end);
    }
  }

  settledAt(call: Call): number {
    const sends = this.sends.filter((one) => one.call === call && this.isProcessing(call));
    const ends = sends.flatMap((one) => this.proofs(one)).map(({ end }) => end);
    return Math.max(call.start, Math.min(call.end, ...ends));
  }

  lastCopy(send: Fact, isDue: (copy: Fact) => boolean): number {
    const copies = this.placed.filter((one) => this.options["compaction"] && isSame(one, send));
    return Math.max(this.offsetOf(send), ...copies.filter(isDue).map(({ offset }) => offset));
  }

  excuseFor(send: Fact, read?: Read): string[] | null {
    const isShort = !read || read.reached < this.offsetOf(send);
    const offset = this.lastCopy(send, ({ call }) => isShort || call.end < read.assign.start);
    const ends = this.receipts.filter((one) => isSame(one, send)).map(({ call }) => call.end);
    const isLate = read && isShort && ends.length > 0 && Math.min(...ends) > read.assign.start;
    const mayBeRetry = isLate && Number.isNaN(send.offset) && this.options["delivery"];
    const doubt = mayBeRetry && this.compacted(send, Infinity) ? ["unknown"] : null;
    return this.compacted(send, offset, read?.end) ?? doubt;
  }

  compacted(fact: Fact, offset: number, by?: Call): string[] | null {
    const [name, rest] = String(fact.value).split("=");
    if (!this.options["compaction"] || rest === undefined) return null;
    const mayRepeat = "delivery" in this.options;
    const rivals = this.sends.filter(
      ({ key, value, call }) =>
        key === fact.key && String(value).startsWith(`${name}=`) && call.type !== "fail",
    );
    const isLater = (send: Fact) =>
      this.placed
        .filter((one) => isSame(one, send))
        .some((one) =>
          offset < Infinity ? one.offset > offset : mayRepeat || send.call.end > fact.call.start,
        );
    const possible = rivals.filter(
      (one) => mayRepeat || this.offsetOf(one) === Infinity || isLater(one),
    );
    if (offset < Infinity && !possible.some(({ call }) => call.start < (by?.end ?? Infinity)))
      return null;
    if (rivals.some(isLater) || this.hasExpired(fact.key, offset)) return [];
    const [read, bounds] = [this.finalRead(fact.key), this.all("offsets", fact.key).at(-1)];
    if (!read?.end || !bounds || bounds.start < read.end.start || bounds.end < (by?.end ?? 0))
      return ["unknown"];
    const { first, last } = fieldsOf(bounds.output);
    return numberOf(last) > read.reached && numberOf(first) <= numberOf(last) ? ["unknown"] : null;
  }

  replicas(key: string): Read[] {
    const all = this.reads(key).filter(
      ({ assign, end, node }) => node && end && this.isFinal(assign),
    );
    return all.filter((read) => read === all.findLast(({ node }) => node === read.node));
  }

  divergence(send: Fact): string[] {
    const holds = ({ assign }: Read) =>
      this.receipts.some(
        (one) => isSame(one, send) && one.call.type === "ok" && this.resetOf(one.call) === assign,
      );
    const [reads, offset] = [this.replicas(send.key), this.offsetOf(send)];
    const original = Number.isNaN(send.offset) && this.options["delivery"] ? Infinity : offset;
    return (this.options["compareReplicas"] && reads.some(holds) ? reads : [])
      .filter(
        (read) => !holds(read) && this.proofs(send).some(({ end }) => end < read.assign.start),
      )
      .flatMap(
        (read) =>
          this.excuseFor(send, read) ?? [
            ...this.unlessExpired("unreplicated-message", send.key, original, read.end as Call),
          ],
      );
  }
}
