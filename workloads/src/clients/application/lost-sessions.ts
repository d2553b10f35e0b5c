import type { Op } from "porcupine-ts";
import { isReadOnly } from "porcupine-ts/internal";
import type {
  Client,
  Completion,
  Invocation,
  ProbeResponse,
} from "../../../../cluster/interfaces/system.ts";
import { type Routine, resultOf, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { type JournalLine, newLine } from "../recorder.ts";

/** The session in which a probe repeats a write: the write's `own`, a `new` login, or one with forged tokens (`expired`). */
type Within = NonNullable<Invocation["within"]>;

/** What one check found out about the acknowledged writes. Each is named by the index of its invocation. */
export type WriteEvidence = {
  readonly missing: readonly number[];
  /** The writes with an effect that no other call explains. */
  readonly applied: readonly number[];
  /** Whether a missing write shows now, after a repeat in that session. Null if the check got no response. */
  shows(index: number, within: Within): Routine<boolean | null>;
  /** Whether a new session sees the object of a write. */
  findsObject?(index: number): Routine<boolean | null>;
};

/** An invocation, with the session, node, index and result of its acknowledgement. */
type Write = Op & { readonly end: number; readonly result: unknown };

type Inquiry = {
  readonly evidence: readonly WriteEvidence[];
  /** How long the system may take for an effect. */
  readonly limitMs: number;
  readonly isOver: () => boolean;
};

const pollMs = 500;
/** The wait for an effect where giving up early can only leave a write undecided. */
const briefMs = 3000;
const attemptsMax = 3;
/** For each operation. Every undecided session costs a wait. */
const undecidedMax = 3;
/** No process of the load counts this far. */
const firstProber = 10_000_000;

/**
 * An application may acknowledge and ignore the writes of a session that it has lost. So a missing write is a finding only with
 * evidence that its session does not explain it. The probes repeat writes, which may repair them, so they follow all checks.
 */
export class LostSessions {
  readonly #openClient: (node?: string) => Client;
  readonly #pending = new Map<Op["process"], Op>();
  readonly #writes = new Map<number, Write>();
  readonly #probes: { readonly write: Write; readonly within: Within }[] = [];

  constructor(openClient: (node?: string) => Client) {
    this.#openClient = openClient;
  }

  /** Takes each line of the history. */
  push(op: Op): void {
    const { process, type, session, node, index: end } = op;
    const call = this.#pending.get(process);
    this.#pending.delete(process);
    if (type === "invoke" && op.user !== undefined) this.#pending.set(process, op);
    else if (call && type === "ok" && typeof session === "number" && !isReadOnly(call))
      this.#writes.set(call.index, {
        ...call,
        session,
        end,
        result: op.value,
        ...(node && { node }),
      });
  }

  /** The probes as writes with unknown outcomes, because later reads may see them. */
  lines(): JournalLine[] {
    return this.#probes.flatMap(({ write: { f, key, value, user } }, at) =>
      (["invoke", "info"] as const).map((type) =>
        newLine(firstProber + at, type, f, key, { value, user, custom: "write" }),
      ),
    );
  }

  /** The missing writes that a lost session may explain. */
  *findUndecided(inquiry: Inquiry): Routine<Set<number>> {
    const writesOf = (kind: "missing" | "applied"): Write[] =>
      [...new Set(inquiry.evidence.flatMap((one) => one[kind]))]
        .sort((a, b) => a - b)
        .flatMap((index) => this.#writes.get(index) ?? []);
    // Another operation may need no session, and another node may have its own sessions.
    const placeOf = ({ f, session, node }: Write) => `${f} ${session} ${node}`;
    const aliveUntil = new Map(writesOf("applied").map((one) => [placeOf(one), one.index]));
    const undecided = new Set<number>();
    for (const missing of Map.groupBy(writesOf("missing"), ({ f }) => f).values()) {
      const latest = missing.at(-1) as Write;
      const forged = yield* this.#repeat(latest, "expired", inquiry);
      if (forged === "needless") break;
      // Such a system also ignores a live session while its session store is down, so later writes prove nothing.
      const mayIgnoreAny =
        forged === null ||
        (forged === "acknowledged" && !(yield* appears(latest, "expired", briefMs, inquiry)));
      const open = missing.filter((one) => one.end > (aliveUntil.get(placeOf(one)) ?? -1));
      const left = mayIgnoreAny
        ? missing
        : yield* this.#probeEach(
            [...Map.groupBy(open, placeOf).values()],
            open.length < missing.length,
            inquiry,
          );
      for (const { index } of left) undecided.add(index);
    }
    // One copy in a live session is enough for the call to be owed.
    for (const copies of Map.groupBy(writesOf("missing"), (one) => one.callId ?? one).values())
      if (copies.some(({ index }) => !undecided.has(index)))
        for (const { index } of copies) undecided.delete(index);
    return undecided;
  }

  /** Whether the system treats a write in this session better than in a forged one. */
  *works(session: number, index: number, inquiry: Inquiry): Routine<boolean> {
    const write = this.#writes.get(index);
    if (write === undefined) return true;
    const response = yield* this.#repeat({ ...write, session }, "own", inquiry);
    if (response !== "different") return response === "acknowledged";
    // `needless`: the file has `loggedOut`, and that did not match.
    const forged = yield* this.#repeat(write, "expired", inquiry);
    return forged !== null && forged !== "different";
  }

  /** Takes the missing writes of one operation by session, and returns those that stay undecided. */
  *#probeEach(sessions: Write[][], hasFinding: boolean, inquiry: Inquiry): Routine<Write[]> {
    const undecided: Write[][] = [];
    for (const [at, writes] of sessions.entries()) {
      if (undecided.length === undecidedMax) return [...undecided, ...sessions.slice(at)].flat();
      const write = writes.at(-1) as Write;
      const mayBeRepaired =
        this.#probes.some(({ within }) => within === "new") &&
        (yield* appears(write, "own", 0, inquiry)) !== false;
      const response = yield* this.#repeat(write, "own", inquiry);
      // This session is really lost, and the system says so.
      if (response === "logged-out") break;
      let isFinding = response === "different";
      if (response === "acknowledged" && !mayBeRepaired) {
        const decidesVerdict = !hasFinding && undecided.length === at;
        isFinding =
          (yield* appears(write, "own", briefMs, inquiry)) ||
          (decidesVerdict && (yield* this.#failsInNewSession(write, inquiry)));
      }
      if (!isFinding) undecided.push(writes);
    }
    return undecided.flat();
  }

  /** A live session also ignores a repeat, such as a second checkout. A new login would apply a write that never arrived. */
  *#failsInNewSession(write: Write, inquiry: Inquiry): Routine<boolean> {
    // The earlier steps of its journey may have been ignored too.
    const steps = [...this.#writes.values()].filter(
      ({ f, journey, index }) =>
        journey && journey.id === write.journey?.id && index < write.index && f !== write.f,
    );
    // A step without a result passes on its arguments. Any other may name a guest's object, which a new login cannot change.
    const hasOldIds = steps.some(
      ({ f, value }) =>
        JSON.stringify(write.journey?.results[f] ?? value) !== JSON.stringify(value),
    );
    const lookups = inquiry.evidence.find((one) => one.findsObject);
    if (hasOldIds && !(lookups?.findsObject && (yield* lookups.findsObject(write.index))))
      return false;
    for (const step of steps) if (!(yield* this.#repeat(step, "new", inquiry))) return false;
    if ((yield* this.#repeat(write, "new", inquiry)) !== "acknowledged") return false;
    return (yield* appears(write, "new", inquiry.limitMs, inquiry)) === false;
  }

  /** Null if no attempt got a usable response. */
  *#repeat(write: Write, within: Within, { isOver }: Inquiry): Routine<ProbeResponse | null> {
    for (let attempt = 0; attempt < attemptsMax && !isOver(); attempt++) {
      const client = this.#openClient(write.node);
      const { type, value } = yield* resultOf<Completion>((done) =>
        client.invoke({ f: write.f, lookup: write, within, isProbe: true }, done),
      );
      client.close();
      if (value !== "needless") this.#probes.push({ write, within });
      if (type === "ok") return value as ProbeResponse;
      yield* sleep(pollMs);
    }
    return null;
  }
}

/** Whether any check that missed the write sees it in time. Null if that is not known. */
function* appears(
  { index }: Write,
  within: Within,
  waitMs: number,
  { evidence, isOver }: Inquiry,
): Routine<boolean | null> {
  const checks = evidence.filter(({ missing }) => missing.includes(index));
  for (let leftMs = waitMs; !isOver(); leftMs -= pollMs) {
    const seen = [];
    for (const check of checks) seen.push(yield* check.shows(index, within));
    if (seen.includes(true)) return true;
    if (leftMs <= 0) return seen.includes(null) ? null : false;
    yield* sleep(pollMs);
  }
  return null;
}
