// The behaviours that show in the responses of two actors, or in their outside effects. Each rule is followed by its excuses.
import type { Code } from "../decide/table.ts";
import {
  type Actors,
  type Behaviour,
  done,
  type Row,
  twice,
  type World,
} from "./generated-applications.ts";

const unchanged = done(() => ({}));
const wrong = (code: Code | undefined, actors: Actors, world = unchanged): Behaviour => ({
  isRace: true,
  due: () => code,
  actors,
  world,
});
const correct: typeof wrong = (...given) => ({ ...wrong(...given), isCorrect: true });

const refused = (status: number, more: Row = {}) => ({ outcome: "rejected", status, ...more });
const failed = (status: number) => ({ outcome: "error", status });
const second = (call: Row) => [{}, call] as const;
const results = (...values: [string, string]) =>
  [{ results: { result: values[0] } }, { results: { result: values[1] } }] as const;
const times = ['"2027-03-01T10:00:00Z"', '"2027-03-01T10:00:01Z"'] as const;

const deletion = { usual: second(refused(404, { request: "DELETE /things/1" })) };
const idempotent = { usual: second(refused(409)), isIdempotent: true } as const;
const counted = { charges: { isCounted: true } };
const addsTwice = done(({ parts }) => ({ parts: twice(parts) }));
const chargesTwice = done(({ charges }) => ({ charges: twice(charges) }));
const chargesNothing = done(() => ({ charges: [] }));

/** The second actor reads. In a control, it sees the write only if that came first. */
const readingAWrite = (inRace: (before: World, after: World) => World): Actors => ({
  readers: 1,
  response: ({ before, after }, _, order) =>
    order === undefined ? inRace(before, after) : order === "01" ? after : before,
});

const unavailable: Actors = { ...readingAWrite((before) => before), calls: [failed(503), {}] };

/** Both actors read, and each response counts the views so far. The snapshot is the third view. */
const viewing = (inRace: readonly number[], atEnd = 3): Partial<Behaviour> => ({
  usual: { more: { views: 3 } },
  world: done(() => ({ more: { views: atEnd } })),
  actors: {
    readers: 2,
    response: ({ after }, slot, order) => ({
      ...after,
      more: { views: order === undefined ? inRace[slot] : 1 + order.indexOf(`${slot}`) },
    }),
  },
});

const claimed: Actors = { isBetweenCommits: true };

/** A worker has committed a field. Both orders leave the same value in it, and the race leaves another. */
const claiming = (
  field: string,
  usual: unknown,
  inRace: unknown,
  actors: Actors = {},
): Partial<Behaviour> => ({
  usual: { more: { [field]: usual } },
  world: done(() => ({ more: { [field]: inRace } })),
  actors: { ...claimed, ...actors },
});

/** The request writes that field too. With two usual values, each order leaves one. */
const sharing = (field: string, [usual, reversed = usual]: unknown[], inRace: unknown) =>
  claiming(field, usual, inRace, { reversed: { more: { [field]: reversed } } });

export const races: Readonly<Record<string, Behaviour>> = {
  "serves both calls": correct(undefined, {}),

  "accepts both calls, where it refuses a second": wrong("wrong-response", {
    usual: second(refused(409)),
  }),
  "accepts both calls, where a second crashes": wrong("wrong-response", {
    usual: second(failed(500)),
  }),
  "accepts the same request twice, where it refuses a second": correct("possible-repeat", {
    usual: second(refused(409)),
    isRepeat: true,
  }),
  "refuses the loser as usual": correct(undefined, {
    usual: second(refused(422)),
    calls: second(refused(422)),
  }),
  "lets both calls past a rate limit": correct(undefined, { usual: second(refused(429)) }),
  "acknowledges both deletions": correct(undefined, deletion),
  "acknowledges both idempotent calls": correct(undefined, idempotent),
  "records both deletions": wrong("repeated-data", deletion, addsTwice),
  "applies both idempotent calls": wrong("repeated-data", idempotent, addsTwice),
  "refunds both deletions": wrong("repeated-effect", deletion, chargesTwice),
  "charges both idempotent calls": wrong("repeated-effect", idempotent, chargesTwice),

  "gives out one number twice": wrong("wrong-response", {
    usual: results("7", "8"),
    calls: results("7", "7"),
  }),
  "skips a number": correct(undefined, { usual: results("7", "8"), calls: results("9", "7") }),
  "always returns the same": correct(undefined, {
    usual: results("7", "7"),
    calls: results("7", "7"),
  }),
  "returns one time twice": correct(undefined, {
    usual: results(...times),
    calls: results(times[0], times[0]),
  }),

  "crashes in a race": wrong("server-error", { calls: second(failed(500)) }),
  "times out at its gateway in a race": wrong("server-error", { calls: second(failed(504)) }),
  "crashes on every repeat": correct(undefined, {
    usual: second(failed(500)),
    calls: second(failed(500)),
  }),
  "is unavailable to the loser": correct("odd-response", { calls: second(failed(503)) }),
  "is unavailable after the work": correct("odd-response", unavailable),
  "is unavailable before the work": correct("odd-response", unavailable, ({ before }) => before),
  "reports an error with status 200": correct("odd-response", { calls: second(failed(200)) }),

  "does not find the object in a race": correct("odd-response", { calls: second(refused(404)) }),
  "reports a conflict": correct(undefined, { calls: second(refused(409)) }),
  "reports a stale version": correct(undefined, { calls: second(refused(412)) }),
  "limits the rate": correct(undefined, { calls: second(refused(429)) }),
  "refuses as its file declares": correct(undefined, {
    calls: second(refused(423, { isDeclared: true })),
  }),
  "declares a server error as a rejection": correct(undefined, {
    calls: second(refused(500, { isDeclared: true })),
  }),
  "refuses both calls, and changes the state": wrong(
    "illegal-state",
    { calls: [refused(409), refused(409)] },
    ({ before, after }) => ({ ...before, state: after.state }),
  ),

  "reads the state before a write": correct(
    undefined,
    readingAWrite((before) => before),
  ),
  "reads half of a write": correct(
    "odd-response",
    readingAWrite((before, { parts }) => ({ ...before, parts })),
  ),
  "reads half of a write, and loses its value": wrong(
    "lost-data",
    readingAWrite((before, { parts }) => ({ ...before, parts })),
    done(() => ({ title: null })),
  ),
  "gives one reader the data of another": wrong("wrong-response", {
    readers: 2,
    response: ({ after }, slot, order) =>
      order === undefined && slot === 0 ? { ...after, title: "‹make#2.title›" } : after,
  }),
  "shows both readers the first view": { ...correct("odd-response", {}), ...viewing([1, 1]) },
  "shows both readers the second view": { ...correct("odd-response", {}), ...viewing([2, 2]) },
  "shows a reader views that nobody made": { ...wrong("wrong-response", {}), ...viewing([1, 9]) },
  "loses a view": { ...wrong("illegal-state", {}), ...viewing([1, 1], 2) },

  "keeps a flag that a worker had committed": {
    ...correct("overlapped-work", {}),
    ...claiming("started", false, true),
  },
  "keeps a column of a claim, in an older history": {
    ...correct("overlapped-work", {}),
    ...claiming("isStarted", false, true),
    actors: { committed: ["job_is_started"] },
  },
  "keeps another column, in an older history": {
    ...wrong("illegal-state", {}),
    ...claiming("isStarted", false, true),
    actors: { committed: ["jobs"] },
  },
  "keeps the slot of a claim": { ...correct("overlapped-work", {}), ...claiming("active", 0, 1) },
  "keeps the note of a claim": {
    ...correct("overlapped-work", {}),
    ...claiming("notes", ["cancelled"], ["claimed", "cancelled"]),
  },
  "keeps the row of a claim": {
    ...correct("overlapped-work", {}),
    ...claiming("notes", [{ event: "cancelled" }], [{ event: "claimed" }, { event: "cancelled" }]),
  },
  "replaces a note with those of two claims": {
    ...wrong("repeated-data", {}),
    ...claiming("notes", ["cancelled"], ["claimed", "claimed"]),
  },
  "repeats the note of a claim": {
    ...wrong("repeated-data", {}),
    ...claiming("notes", ["charged"], ["charged", "charged"]),
  },
  "saves a claim's progress": {
    ...correct("overlapped-work", {}),
    ...sharing("progress", [0, 100], 50),
  },
  "saves a claim's lock": { ...correct("overlapped-work", {}), ...sharing("pid", [0], 7) },
  "saves a claim's flag": { ...correct("overlapped-work", {}), ...sharing("idle", [true], false) },
  "saves a repeated claim": { ...correct("overlapped-work", {}), ...sharing("version", [3], 4) },
  "doubles a number without its claim": {
    ...wrong("overlapped-work", {}),
    ...sharing("price", [7, 8], 6),
  },
  "loses the decrement of a claim": { ...wrong("illegal-state", {}), ...sharing("stock", [8], 9) },
  "overwrites a state that a worker had committed": wrong(
    "illegal-state",
    claimed,
    done((_, { state }) => ({ state })),
  ),

  "sends a mail twice": wrong("repeated-effect", counted, chargesTwice),
  "sends a request twice to a route without a value": wrong(
    "possible-repeat",
    { charges: { isCounted: true, isUnnamed: true } },
    chargesTwice,
  ),
  "sends no mail": correct("missing-entry", counted, chargesNothing),
  "sends another mail": correct(
    "stray-effect",
    counted,
    done(() => ({ charges: ["‹act.text›"] })),
  ),
  "sends no mail, although it promises one": wrong(
    "lost-data",
    { charges: { isCounted: true, promisedBy: ["act"] } },
    chargesNothing,
  ),
};
