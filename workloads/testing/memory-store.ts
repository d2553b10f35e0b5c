import type { Clock } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { Client, Completion, Invocation } from "../../cluster/interfaces/subject.ts";
import type { ModelName } from "../models.ts";

/** How fresh reads must be. `session`: never older than what the same client saw or wrote. */
export type Freshness = "newest" | "session" | "any";

type Answer = Pick<Completion, "type" | "value" | "error">;
/** The state after an operation, and its response. States are immutable. */
type Step = readonly [state: unknown, answer: Answer];
type Rule = (state: never, value: never, process: number) => Step;

const done: Answer = { type: "ok" };
const refused = (error: string): Answer => ({ type: "fail", error });
const append = (list: readonly unknown[], value: unknown): Step => [[...list, value], done];
const write = (_: unknown, value: unknown): Step => [value, done];

type Versioned = { readonly value: unknown; readonly version: number };
type Fenced = {
  readonly holder: number | null;
  readonly granted: number;
  readonly value: unknown;
  readonly token: number;
};

/** For each model, a key's initial state and the mutating operations. Any other operation is a read. */
const rules: Readonly<
  Record<string, { readonly absent: unknown; readonly [f: string]: unknown | Rule }>
> = {
  "versioned-kv": {
    absent: { value: null, version: 0 },
    put: (old: Versioned, { value, version }: Versioned): Step => {
      if (version === old.version) return [{ value, version: version + 1 }, done];
      return [old, refused(old.version === 0 ? "ErrNoKey" : "ErrVersion")];
    },
  },
  kv: { absent: "", put: write, append: (old: string, value: string): Step => [old + value, done] },
  register: { absent: null, write },
  "cas-register": {
    absent: null,
    write,
    cas: (old: unknown, [from, to]: readonly [unknown, unknown]): Step =>
      old === from ? [to, done] : [old, refused("ErrVersion")],
  },
  "append-list": { absent: [], append },
  set: { absent: [], add: append },
  counter: { absent: 0, add: (sum: number, amount: number): Step => [sum + amount, done] },
  queue: {
    absent: [],
    enqueue: append,
    dequeue: ([first, ...rest]: readonly unknown[]): Step =>
      first === undefined ? [[], refused("empty")] : [rest, { type: "ok", value: first }],
  },
  mutex: {
    absent: null,
    acquire: (holder: number | null, _: unknown, process: number): Step =>
      holder === null ? [process, done] : [holder, refused("held")],
    release: (holder: number | null, _: unknown, process: number): Step =>
      holder === process ? [null, done] : [holder, refused("not-held")],
  },
  "fenced-lock": {
    absent: { holder: null, granted: 0, value: null, token: 0 },
    acquire: (old: Fenced, _: unknown, holder: number): Step => {
      if (old.holder !== null) return [old, refused("held")];
      const token = old.granted + 1;
      return [
        { ...old, holder, granted: token },
        { type: "ok", value: { token } },
      ];
    },
    write: (old: Fenced, { value, token }: Fenced): Step =>
      token < old.token ? [old, refused("fenced")] : [{ ...old, value, token }, done],
    release: (old: Fenced, { token }: Fenced): Step =>
      token === old.granted ? [{ ...old, holder: null }, done] : [old, refused("not-held")],
  },
};

export type MemoryStore = {
  openClient(process: number): Client;
  /** From now on, every read sees the newest state. */
  catchUp(): void;
  /** Reverts this many of each key's latest acknowledged changes. */
  forget(changes: number): void;
};

/** An in-memory store of one model, for client tests. It applies each operation atomically and responds later. */
export function createMemoryStore(options: {
  readonly model: ModelName;
  readonly freshness: Freshness;
  readonly clock: Clock;
  readonly rng: Rng;
}): MemoryStore {
  const { model, clock, rng } = options;
  const { absent, ...operations } = rules[model] ?? { absent: null };
  let { freshness } = options;
  /** The states of each key, newest last. */
  const states = new Map<string, unknown[]>();
  /** For each key and process, the oldest state that the process may still see. */
  const seen = new Map<string, number>();

  function apply({ f, key = "", value }: Invocation, process: number): Answer {
    const held = states.get(key) ?? [absent];
    states.set(key, held);
    const newest = held.length - 1;
    const session = `${key} ${process}`;
    const rule = operations[f] as Rule | undefined;
    if (rule === undefined) {
      // A forgotten state is never visible again, whatever the consistency level.
      const own = Math.min(newest, seen.get(session) ?? 0);
      const oldest = Math.max(newest - 5, freshness === "session" ? own : 0);
      const at = freshness === "newest" ? newest : rng.int(oldest, newest);
      seen.set(session, at);
      return { type: "ok", value: held[at] };
    }
    const [state, answer] = rule(held[newest] as never, value as never, process);
    if (state !== held[newest]) seen.set(session, held.push(state) - 1);
    return answer;
  }

  return {
    openClient: (process) => {
      let isClosed = false;
      return {
        invoke: (invocation, onDone) => {
          const isLost = rng.chance(1, 100);
          clock.setTimer(rng.int(1, 3), () => {
            const answer = isLost && rng.chance(1, 2) ? done : apply(invocation, process);
            const completion: Completion = isLost ? { type: "info", error: "timeout" } : answer;
            clock.setTimer(rng.int(1, 3), () => !isClosed && onDone(completion));
          });
        },
        close: () => {
          isClosed = true;
        },
      };
    },
    catchUp: () => {
      freshness = "newest";
    },
    forget: (changes) => {
      for (const held of states.values()) held.splice(Math.max(1, held.length - changes));
    },
  };
}
