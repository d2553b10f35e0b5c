import type { Op } from "../history/history.ts";
import {
  type Answer,
  eventsOf,
  isAbsent,
  type SessionEvent,
  type ZnodeHistory,
} from "./answers.ts";
import { type Contradiction, describe } from "./contradiction.ts";

type Watch = { readonly set: Answer; hasFired: boolean };

/**
 * Checks that the event of a ZooKeeper watch arrives once, and before its session sees the change. An `Answer` is a response
 * (`told`) with its position in the order of all writes (zxid). `unplaced` has the calls whose position is unknown.
 */
export class Watches {
  /** The number of events that arrived correctly. */
  fired = 0;
  /** The number of events that cannot be checked, because the history has no watch for them. */
  unasked = 0;
  readonly contradictions: Contradiction[] = [];
  /** By session and key. */
  readonly #watches = new Map<string, Map<string, Watch>>();
  readonly #unplaced: ZnodeHistory["unplaced"];

  constructor(ops: readonly Op[], { answers, unplaced }: ZnodeHistory) {
    this.#unplaced = unplaced;
    const byEnd = new Array<Answer | undefined>(ops.length);
    for (const answer of answers) byEnd[answer.end.index] = answer;
    for (const op of ops) {
      const answer = byEnd[op.index];
      for (const event of eventsOf(op)) this.#hear(event);
      if (answer !== undefined) this.#see(answer);
    }
  }

  #hear({ type, session, key = "" }: SessionEvent): void {
    if (type === "disconnected" || type === "expired") {
      this.#watches.delete(String(session));
      return;
    }
    const watch = this.#watches.get(String(session))?.get(key);
    if (watch?.hasFired === false) {
      watch.hasFired = true;
      this.fired += 1;
    } else if (watch === undefined || this.#unplaced.get(key)?.some(({ f }) => f === "watch")) {
      this.unasked += 1;
    } else {
      const why = "was set once but fired twice";
      this.contradictions.push({ kind: "broken-watch", wrong: watch.set, others: [], why });
    }
  }

  #see(answer: Answer): void {
    const { session, key, call, told } = answer;
    const own = this.#watches.getOrInsertComputed(session, () => new Map());
    const watch = own.get(key);
    if (watch?.hasFired === false && showsChange(answer, watch.set)) {
      own.delete(key);
      const why = `showed the new state before the event for ${describe(watch.set)} arrived`;
      this.contradictions.push({ kind: "broken-watch", wrong: answer, others: [watch.set], why });
    }
    // No watch is set if the znode does not exist.
    if (call.f === "watch" && !isAbsent(told)) own.set(key, { set: answer, hasFired: false });
  }
}

function showsChange({ kind, call, told, zxid }: Answer, watch: Answer): boolean {
  if (zxid <= watch.zxid || kind === "refusal" || call.f === "create-sequential") return false;
  return kind === "write" || told.mzxid !== watch.told.mzxid || told.version !== watch.told.version;
}
