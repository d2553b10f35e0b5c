// Small applications with random names, each with one known behaviour. The result that a behaviour must get is written here by
// hand, so that no rule of the judge takes part in it.
import type { Random } from "../../testing/random.ts";
import type { Code } from "../decide/table.ts";

const logs = ["history", "auditLog", "deliveries", "runs"];
const lists = [...logs, "events", "feed", "feedback", "concerts", "shipments", "catalogs"];
const measures = ["attempts", "loginAttempts", "queuedMs", "retries", "last_ms"];
const numbers = [...measures, "credits", "conversions", "total", "items", "balance", "alarms"];
const plain = ["title", "state", "status", "position", "seat_number", "plan", "size", "reason"];
const others = [
  "label",
  "kind",
  "index",
  "error",
  "code",
  "message",
  "owner",
  "amount",
  "sequence",
];

export type Row = Record<string, unknown>;

/** The data of the application. The operation `act` changes all of it, apart from `title`. */
export type World = {
  title: unknown;
  state: unknown;
  count: number;
  parts: Row[];
  seats: number[];
  /** The hour of a meeting, and the count in a link that also has the trial's id. */
  hour: number;
  likes: number;
  /** A secondary list, and the two ends of a move. */
  entries: Row[];
  from: Row[];
  to: Row[];
  charges: string[];
  /** Fields that only some trials have. */
  more?: Row;
};

export type Application = {
  readonly names: Readonly<
    Record<
      "title" | "state" | "count" | "parts" | "label" | "seat" | "entries" | "from" | "to",
      string
    >
  >;
  readonly hasEnvelopes: boolean;
  readonly before: World;
  readonly after: World;
};

export function applicationOf(random: Random): Application {
  const distinct = (pool: readonly string[]) => {
    const left = [...pool];
    return () => left.splice(random.below(left.length), 1)[0] as string;
  };
  const [list, field] = [distinct(lists), distinct([...plain, ...others])];
  const names = {
    ...{ title: field(), state: field(), label: field(), seat: field() },
    ...{ parts: list(), entries: list(), from: list(), to: list() },
    count: distinct(numbers)(),
  };
  const own = { [names.label]: "‹act.text›" };
  const moved = { [names.label]: random.below(2) === 0 ? "‹make.item›" : "Blue Train" };
  const before = {
    ...{ title: "‹make.title›", state: "open", count: 100, parts: [], seats: [1, 1] },
    ...{ entries: [], from: [moved], to: [], charges: [], hour: 10, likes: 2 },
  };
  const after = {
    ...{ title: "‹make.title›", state: "done", count: 110, parts: [own], seats: [1, 2] },
    ...{ entries: [own], from: [], to: [moved], charges: ["‹make.title›"], hour: 10, likes: 2 },
  };
  return { names, hasEnvelopes: random.below(2) === 0, before, after };
}

/** The reads of one trial. Its id and its token differ from those of all others. */
export function readsOf(
  { names, hasEnvelopes }: Application,
  world: World,
  trial: number,
): Record<string, Row> {
  const listOf = (name: "entries" | "from" | "to") => ({
    [`GET /${names[name]}`]: {
      body: hasEnvelopes ? { total: world[name].length, data: world[name] } : world[name],
    },
  });
  const object = {
    id: trial,
    etag: `a${trial}f`,
    ends: `2027-03-01T${world.hour}:00:00Z`,
    link: `<a href="/posts/${trial}">${world.likes} likes`,
    [names.title]: world.title,
    [names.state]: world.state,
    [names.count]: world.count,
    [names.parts]: world.parts,
    lines: world.seats.map((seat, at) => ({ sku: "xy"[at], [names.seat]: seat })),
    ...world.more,
  };
  return {
    main: { body: object, isOwn: true, checks: { act: true } },
    ...listOf("entries"),
    ...listOf("from"),
    ...listOf("to"),
    charges: { body: world.charges, isStrict: true, promisedBy: [] },
  };
}

export type Behaviour = {
  /** A correct application may do this. */
  readonly isCorrect?: true;
  /** The code of its worst result. Undefined if it has none. */
  readonly due: (names: Application["names"]) => Code | undefined;
  readonly call?: { readonly outcome?: string; readonly isAmbiguous?: true };
  /** It happens when one call is sent twice at once, and not after a fault. */
  readonly isRace?: true;
  readonly world: (application: Application) => World;
  /** What its controls leave, if that differs from `after`. */
  readonly usual?: Partial<World>;
  /** Further fields for the response of the main read. */
  readonly main?: Row;
  readonly followUp?: Row;
  /** It happens between two actors, whose controls have every order. */
  readonly actors?: Actors;
};

/** By default, both are `act`, which has its whole effect the first time, and always succeeds. */
export type Actors = {
  /** This many of them are the main read instead. */
  readonly readers?: 1 | 2;
  /** Further fields for the first and the second call of a control, and for those of a race. */
  readonly usual?: readonly [Row, Row];
  readonly calls?: readonly [Row, Row];
  /** What the reader in a slot gets. `order` is that of a control. */
  readonly response?: (application: Application, slot: number, order?: string) => World;
  readonly isIdempotent?: true;
  /** In the race, the second runs between two commits of the first. */
  readonly isBetweenCommits?: true;
  /** Both send the same request. */
  readonly isRepeat?: true;
  /** What an older history has instead of `isBetweenCommits`. */
  readonly committed?: string[];
  /** What a control leaves if the second actor goes first, where that differs from the other order. */
  readonly reversed?: Partial<World>;
  /** Further fields for the effects at the stand-in. */
  readonly charges?: Row;
};

const failed = { outcome: "error" };
const old = ({ before }: Application) => before;
export const done =
  (change: (after: World, before: World) => Partial<World>) =>
  ({ after, before }: Application): World => ({ ...after, ...change(after, before) });
export const twice = <Item>(items: Item[]): Item[] => [...items, ...items];
const orNoisy = (code: Code) => (names: Application["names"]) =>
  measures.includes(names.count) ? "unclear-state" : code;
const chargedTwice = (value: string) => ({ effects: { charges: { body: twice([value]) } } });

export const behaviours: Readonly<Record<string, Behaviour>> = {
  "finishes its work": { isCorrect: true, due: () => undefined, world: done(() => ({})) },
  "rolls back": { isCorrect: true, due: () => undefined, call: failed, world: old },
  "skips a secondary list": {
    isCorrect: true,
    due: () => "missing-entry",
    world: done(() => ({ entries: [] })),
  },
  "charges, and then fails": {
    isCorrect: true,
    due: () => "stray-effect",
    call: failed,
    world: ({ before, after }) => ({ ...before, charges: after.charges }),
  },
  "sends its own mail again on a retry": {
    isCorrect: true,
    due: () => "possible-repeat",
    call: failed,
    world: old,
    followUp: chargedTwice("‹act.text›"),
  },
  "keeps a lock for a while": {
    isCorrect: true,
    due: () => "unclear-state",
    call: failed,
    world: old,
    followUp: { problem: "status 423" },
  },
  "responds alike to a failure": {
    isCorrect: true,
    due: () => "unclear-state",
    call: { isAmbiguous: true },
    world: old,
  },
  "records that it gave up": {
    isCorrect: true,
    due: () => "gave-up",
    world: ({ before }) => ({ ...before, state: "failed" }),
  },
  "records a detail of its retry": {
    isCorrect: true,
    due: () => "new-value",
    world: done(() => ({ more: { detour: true } })),
  },
  "reports a failed job": {
    isCorrect: true,
    due: () => "unclear-state",
    world: done(() => ({})),
    main: { isError: true },
  },
  "logs only the later state": {
    isCorrect: true,
    isRace: true,
    due: () => "unclear-state",
    usual: { entries: [{ of: "‹act.draft›" }, { of: "‹make.title›" }] },
    world: done(() => ({ entries: twice([{ of: "‹make.title›" }]) })),
  },
  "breaks its object": {
    due: () => "unreadable-data",
    world: done(() => ({})),
    main: { status: 500 },
  },
  "breaks its promise": {
    due: () => "illegal-state",
    world: done(() => ({})),
    main: { checks: { act: false } },
  },
  "keeps the freed name": {
    due: () => "illegal-state",
    world: done(() => ({})),
    followUp: { problem: "status 409" },
  },
  "charges twice": {
    due: () => "repeated-effect",
    world: done(({ charges }) => ({ charges: twice(charges) })),
  },
  "charges an older order again on a retry": {
    due: () => "repeated-effect",
    call: failed,
    world: old,
    followUp: chargedTwice("‹make.title›"),
  },
  "ignores its idempotency key": {
    due: () => "repeated-effect",
    call: failed,
    world: old,
    followUp: { ...chargedTwice("‹act.text›"), isIdempotent: true },
  },
  "swaps two rows": { due: () => "unclear-state", world: done(() => ({ seats: [2, 1] })) },
  "moves a time by hours": { due: () => "unclear-state", world: done(() => ({ hour: 14 })) },
  "miscounts next to an id": {
    isRace: true,
    due: () => "illegal-state",
    world: done(() => ({ likes: 1 })),
  },
  "drops what it moves": { due: () => "unclear-state", world: done(() => ({ to: [] })) },
  "drops what it moves, and fails": {
    due: () => "unclear-state",
    call: failed,
    world: done(() => ({ to: [] })),
  },
  "clears an older value": { due: () => "lost-data", world: done(() => ({ title: null })) },
  "clears an older value, and says that it failed": {
    due: () => "lost-data",
    world: ({ before }) => ({ ...before, state: "failed", title: null }),
  },
  "loses a value in a race": {
    isRace: true,
    due: () => "lost-data",
    world: done(() => ({ parts: [] })),
  },
  "repeats an insert": {
    due: (names) => (logs.includes(names.entries) ? "possible-repeat" : "repeated-data"),
    world: done(({ entries }) => ({ entries: twice(entries) })),
  },
  "repeats an insert in a race": {
    isRace: true,
    due: () => "repeated-data",
    world: done(({ parts }) => ({ parts: twice(parts) })),
  },
  "repeats an increment": { due: orNoisy("repeated-data"), world: done(() => ({ count: 120 })) },
  "skips an increment": { due: orNoisy("illegal-state"), world: done(() => ({ count: 100 })) },
  "miscounts in a race": {
    isRace: true,
    due: orNoisy("illegal-state"),
    world: done(() => ({ count: 7 })),
  },
  "stops between two commits": {
    due: () => "partial-write",
    call: failed,
    world: ({ before, after }) => ({ ...before, state: after.state, parts: after.parts }),
  },
};
