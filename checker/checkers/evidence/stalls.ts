// A stall is a period in which the test machine froze, or had no CPU for a node. One rule applies to every time limit:
// the limit does not run during a stall, or for one second afterwards.
//
// For example, a system must recover within 10 s, and the machine stalls for 2 s. That explains an outage of up to 13 s.
// An outage of 14 s is the system's own.
import type { Op } from "../../history/history.ts";
import { checkedLines } from "../../history/nemesis-lines.ts";
import { askedNs, type Period, type Stretch } from "../../history/outages.ts";

/** Shorter stalls are normal on a shared machine. */
const ignoredMs = 500;
/** The timeouts that expired during a stall cost an election or a retry. */
const allowanceNs = 1e9;

/** The stalls as they were recorded. They overlap if several processes had no CPU. */
export function stallsIn(ops: readonly Op[]): Stretch[] {
  return checkedLines
    .named(ops, "stall")
    .filter(({ value }) => value.ms > ignoredMs)
    .map(({ time, value }) => ({ fromNs: time - value.ms * 1e6, toNs: time }));
}

export class Stalls {
  /** The times that stalls excuse, in order and without overlaps. */
  excused: readonly Stretch[] = [];
  /** Why there may have been more stalls, of any length. */
  unseen: string | undefined;

  constructor(ops: readonly Op[] = []) {
    this.add(ops);
  }

  add(ops: readonly Op[]): void {
    this.unseen ??= checkedLines.named(ops, "unseen-stalls")[0]?.value.reason;
    const added = stallsIn(ops).map(({ fromNs, toNs }) => ({ fromNs, toNs: toNs + allowanceNs }));
    this.excused = unite([...this.excused, ...added]);
  }

  /** For an event without a limit, such as a failed request: whether a stall may have disturbed it. */
  touch({ fromNs, toNs }: Stretch): boolean {
    return this.excused.some((one) => one.fromNs <= toNs && fromNs <= one.toNs);
  }

  /** The same outage, in which the excused times do not count. */
  deductFrom<Outage extends Omit<Period, "waits">>(outage: Outage): Outage {
    const during = this.excused
      .filter(({ fromNs, toNs }) => fromNs < outage.toNs && outage.fromNs < toNs)
      .map(({ fromNs, toNs }) => ({
        fromNs: Math.max(fromNs, outage.fromNs),
        toNs: Math.min(toNs, outage.toNs),
      }));
    return { ...outage, quiet: unite([...outage.quiet, ...during]) };
  }

  /** How long a wait may last, given its stalls so far. They at most double it, so that a starved run ends. */
  allowedMs(wait: Stretch, limitMs: number): number {
    return limitMs + Math.min(limitMs, this.#excusedMs(wait));
  }

  /** Why a wait that ended without success proves nothing. Undefined if the system had its whole limit. */
  excuse({ fromNs, toNs }: Stretch, limitMs: number, isSilent = true): string | undefined {
    const isShort = (wait: Stretch): boolean => {
      const excusedMs = this.#excusedMs(wait);
      return excusedMs > 0 && Math.ceil((wait.toNs - wait.fromNs) / 1e6 - excusedMs) < limitMs;
    };
    // A longer wait has either started its limit again, or let its last requests time out afterwards.
    const longestNs = 2 * limitMs * 1e6;
    const [first, last] = [
      { fromNs, toNs: Math.min(toNs, fromNs + longestNs) },
      { fromNs: Math.max(fromNs, toNs - longestNs), toNs },
    ];
    if (isShort(first) || isShort(last)) return "this machine stalled during that time";
    // A system that keeps responding with wrong data, or keeps crashing, does get CPU time.
    return isSilent ? this.unseen : undefined;
  }

  #excusedMs({ fromNs, toNs }: Stretch): number {
    const wait = { fromNs, toNs, quiet: [] };
    return this.excused.reduce((ns, one) => ns + askedNs(wait, one), 0) / 1e6;
  }
}

function unite(stretches: readonly Stretch[]): Stretch[] {
  const united: { fromNs: number; toNs: number }[] = [];
  for (const one of stretches.toSorted((a, b) => a.fromNs - b.fromNs)) {
    const last = united.at(-1);
    if (last && one.fromNs <= last.toNs) last.toNs = Math.max(last.toNs, one.toNs);
    else united.push({ ...one });
  }
  return united;
}
