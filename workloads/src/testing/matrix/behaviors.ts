import { has, impliedBy, type Level, levels } from "../../../../checker/transactions/levels.ts";
import { type ConsistencyLevel, checksFor, type ModelName, models } from "../../models/models.ts";
import type { Switches } from "./replicated-store.ts";

// The expectations here follow from what each level means. Never change one to suit a checker.

export type Behavior = {
  /** Completes "The store ...". */
  readonly does: string;
  readonly switches: Switches;
  /** The options that the system file sets. */
  readonly declares?: Readonly<Record<string, unknown>>;
  /** Some requests time out, and take effect up to this much later or never. Absent where they could excuse the defect. */
  readonly lateMs?: number;
  /** The models in which a client can observe it. */
  readonly models: readonly ModelName[];
  /** The strongest level that permits it, in all models or by model. Default: every level forbids it. */
  readonly keeps?: ConsistencyLevel | Partial<Record<ModelName, ConsistencyLevel>>;
  /** For transactions: the strongest levels that permit it, and the weakest that forbid it. Other levels depend on the run. */
  readonly isolation?: { readonly keeps?: readonly Level[]; readonly breaks?: readonly Level[] };
  /** Known gaps: the models whose default runs can pass, although the level forbids it. */
  readonly missedBy?: readonly ModelName[];
  /** Whether the history cannot show if it does harm. */
  readonly isUndecided?: boolean;
};

export const consistencyLevels: readonly ConsistencyLevel[] = [
  "linearizable",
  "causal",
  "session",
  "eventual",
];
export const transactional: readonly ModelName[] = ["list-append", "rw-register"];

const all = Object.keys(models) as ModelName[];
const [log, feed] = ["partitioned-log", "change-feed"] as const;
/** A stale read shows in these. The consumer of a log may always lag. */
const readable = all.filter((model) => models[model].read !== undefined && model !== log);
const registers: readonly ModelName[] = ["versioned-kv", "kv", "register", "cas-register"];
/** No later write hides what happened to an earlier write. */
const accumulating: readonly ModelName[] = [
  "append-list",
  "set",
  "counter",
  "list-append",
  "bank",
  "records",
  log,
  feed,
];
const staleSnapshots = {
  keeps: ["serializable", "strong-read-committed"],
  breaks: ["causal"],
} as const;
const correct = {
  switches: {},
  models: all,
  keeps: "linearizable",
  isolation: { keeps: ["strict-serializable"] },
} as const;

export const behaviors: Readonly<Record<string, Behavior>> = {
  correct: { ...correct, does: "is correct" },
  late: { ...correct, does: "applies timed-out writes late", lateMs: 200 },
  sticky: {
    does: "has lagging replicas and sticky sessions",
    switches: { lag: "sticky" },
    lateMs: 200,
    models: readable,
    keeps: "causal",
    isolation: {
      keeps: ["strong-session-serializable", "strong-read-committed"],
      breaks: ["strong-snapshot-isolation"],
    },
    missedBy: ["bank"],
  },
  lastWriteWins: {
    does: "lets the last write win, by skewed hybrid clocks",
    switches: { leaders: "clocks" },
    lateMs: 200,
    models: ["kv", "register", "removable-set"],
    keeps: "causal",
  },
  merges: {
    does: "merges concurrent additions in another order",
    switches: { leaders: "clocks" },
    lateMs: 200,
    models: ["append-list", "set", "counter"],
    keeps: "causal",
  },
  nonCausal: {
    does: "replicates some keys later than others",
    switches: { lag: "sticky-per-key" },
    lateMs: 200,
    models: [...registers, "append-list", "set"],
    keeps: "session",
  },
  lags: {
    does: "has lagging replicas and no sessions",
    switches: { lag: "no-sessions" },
    lateMs: 200,
    models: readable,
    keeps: "eventual",
    isolation: staleSnapshots,
    missedBy: ["bank"],
  },
  redelivers: {
    does: "redelivers messages",
    switches: { defect: "redelivers" },
    lateMs: 200,
    models: ["queue"],
    keeps: "eventual",
  },
  reorders: {
    does: "reorders messages",
    switches: { defect: "reorders" },
    lateMs: 200,
    models: ["queue"],
    keeps: "eventual",
  },
  skips: {
    does: "skips messages between polls",
    switches: { defect: "skips" },
    models: [log, feed],
  },
  rewinds: { does: "moves consumers back", switches: { defect: "rewinds" }, models: [log, feed] },
  forgetsCommits: {
    does: "loses committed offsets",
    switches: { defect: "forgets-commits" },
    models: [log],
  },
  commitsAhead: {
    does: "commits messages that a group has not received",
    switches: { defect: "commits-ahead" },
    models: [log],
  },
  tears: {
    does: "stores only a part of a transaction",
    switches: { defect: "tears" },
    models: [log, feed],
  },
  skipsCompacted: {
    does: "resumes a watch in compacted history without an error",
    switches: { defect: "hides-compaction" },
    lateMs: 200,
    models: [feed],
  },
  stallsWatches: {
    does: "stops sending events",
    switches: { defect: "stalls" },
    lateMs: 200,
    models: [feed],
  },
  mergesEvents: {
    does: "sends only the latest change of each key",
    switches: { compacts: "to-last" },
    declares: { changes: "latest" },
    lateMs: 200,
    models: [feed],
    keeps: "linearizable",
  },
  mergesWrongly: {
    does: "sends only the first change of each key",
    switches: { compacts: "to-first" },
    declares: { changes: "latest" },
    lateMs: 200,
    models: [feed],
  },
  repeatsEvents: {
    does: "moves consumers back",
    switches: { defect: "rewinds" },
    declares: { delivery: "at-least-once" },
    lateMs: 200,
    models: [feed],
    keeps: "linearizable",
  },
  compacts: {
    does: "keeps only the last message of each key",
    switches: { compacts: "to-last" },
    declares: { compaction: true },
    lateMs: 200,
    models: [log],
    keeps: "linearizable",
  },
  compactsWrongly: {
    does: "keeps only the first message of each key",
    switches: { compacts: "to-first" },
    declares: { compaction: true },
    lateMs: 0,
    models: [log],
  },
  processes: {
    does: "commits polled offsets with their transaction",
    switches: { processes: true },
    declares: { processing: "exactly-once" },
    lateMs: 200,
    models: [log],
    keeps: "linearizable",
  },
  unfenced: {
    does: "lets two members process one message",
    switches: { processes: true, defect: "unfenced" },
    declares: { processing: "exactly-once" },
    models: [log],
  },
  pollsTwice: {
    does: "delivers a message twice within one transaction",
    switches: { processes: true, defect: "redelivers" },
    declares: { processing: "exactly-once" },
    models: [log],
    isUndecided: true,
  },
  commitsAborted: {
    does: "commits the offsets of aborted transactions",
    switches: { processes: true, defect: "commits-aborted" },
    declares: { processing: "exactly-once" },
    models: [log],
  },
  laggingLog: {
    does: "has log replicas that catch up late",
    switches: { lag: "sticky" },
    declares: { compareReplicas: true, groups: "shared" },
    models: [log],
    keeps: "linearizable",
  },
  frozenLog: {
    does: "has a log replica that never catches up",
    switches: { defect: "frozen" },
    declares: { compareReplicas: true, groups: "shared" },
    models: [log],
  },
  addWins: {
    does: "lets a concurrent add win",
    switches: { leaders: "clocks", wins: "add" },
    declares: { conflicts: "add-wins" },
    lateMs: 200,
    models: ["removable-set"],
    keeps: "eventual",
  },
  addWinsWrongly: {
    does: "lets a concurrent add win",
    switches: { leaders: "clocks", wins: "add" },
    declares: { conflicts: "remove-wins" },
    models: ["removable-set"],
  },
  removeWinsWrongly: {
    does: "lets a concurrent remove win",
    switches: { leaders: "clocks", wins: "remove" },
    declares: { conflicts: "add-wins" },
    models: ["removable-set"],
  },
  removeWins: {
    does: "lets a concurrent remove win",
    switches: { leaders: "clocks", wins: "remove" },
    declares: { conflicts: "remove-wins" },
    lateMs: 200,
    models: ["removable-set"],
    keeps: "eventual",
  },
  ignoresRemoves: {
    does: "ignores removes",
    switches: { defect: "ignores-removes" },
    models: ["removable-set"],
  },
  losesOne: {
    does: "loses one write",
    switches: { oneWrite: "lost" },
    models: [...accumulating, "queue"],
    isolation: { breaks: ["strong-snapshot-isolation"] },
    missedBy: ["bank"],
  },
  losesAll: {
    does: "loses all writes after some point",
    switches: { defect: "loses-all" },
    lateMs: 0,
    models: all,
    isolation: { breaks: ["causal", "update-atomic", "cursor-stability"] },
    missedBy: ["bank"],
  },
  garbles: {
    does: "garbles one response",
    switches: { defect: "garbles" },
    models: [...readable, "queue", log],
    isolation: { breaks: ["read-uncommitted"] },
  },
  duplicates: {
    does: "duplicates one write",
    switches: { oneWrite: "duplicated" },
    models: [...accumulating, "queue"],
    keeps: { queue: "eventual", [log]: "eventual", records: "linearizable" },
    isolation: { breaks: ["read-uncommitted"] },
    missedBy: ["bank"],
  },
  deniesOne: {
    does: "applies one write that it reported as failed",
    switches: { oneWrite: "denied" },
    models: [...accumulating, "queue"],
    isolation: { keeps: ["strong-read-uncommitted"], breaks: ["read-committed"] },
    missedBy: ["bank"],
  },
  deniesAll: {
    does: "applies many writes that it reported as failed",
    switches: { defect: "denies-all" },
    models: [...registers, "rw-register", "znodes"],
    isolation: { keeps: ["strong-read-uncommitted"], breaks: ["read-committed"] },
  },
  resurrects: {
    does: "resurrects overwritten values",
    switches: { defect: "resurrects" },
    lateMs: 0,
    models: [...registers, "fenced-lock", "rw-register", "znodes"],
    isolation: { breaks: ["causal"] },
  },
  frozen: {
    does: "serves a frozen replica",
    switches: { defect: "frozen" },
    lateMs: 0,
    models: readable,
    isolation: staleSnapshots,
    missedBy: ["bank"],
  },
  unreplicated: {
    does: "diverges: one write never reaches one replica",
    switches: { oneWrite: "unreplicated" },
    models: ["append-list", "set", "counter"],
  },
  unmerged: {
    does: "diverges: replicas apply writes in the order of arrival",
    switches: { leaders: "arrival" },
    lateMs: 0,
    models: ["kv", "register", "append-list", "removable-set"],
  },
  splits: {
    does: "diverges: each replica keeps its writes to itself",
    switches: { leaders: "isolated" },
    lateMs: 0,
    models: all,
    // Every message is still delivered by the node that accepted it.
    keeps: { queue: "eventual" },
    isolation: { breaks: ["update-atomic", "cursor-stability"] },
    missedBy: ["bank"],
  },
  unconditional: {
    does: "ignores conditions",
    switches: { defect: "ignores-conditions" },
    lateMs: 0,
    models: [
      "versioned-kv",
      "cas-register",
      "mutex",
      "fenced-lock",
      "predicate",
      "semaphore",
      "znodes",
      "records",
    ],
  },
};

export type Expectation = "accepted" | "detected" | "missed" | "undecided";

/** What the default checks must do, for each value of `consistency` that the model allows, strongest first. */
export function expectationsOf(behavior: Behavior, model: ModelName): Map<string, Expectation> {
  const { keeps, isolation, missedBy } = behavior;
  const expected = new Map<string, Expectation>();
  const noticed = behavior.isUndecided ? "undecided" : "detected";
  const forbidden = missedBy?.includes(model) ? "missed" : noticed;
  if (transactional.includes(model)) {
    for (const level of levels) {
      if (isolation?.keeps?.some((kept) => has(impliedBy(kept), level)))
        expected.set(level, "accepted");
      if (isolation?.breaks?.some((broken) => has(impliedBy(level), broken)))
        expected.set(level, forbidden);
    }
    return expected;
  }
  const strongest = typeof keeps === "string" ? keeps : keeps?.[model];
  let isKept = false;
  for (const level of consistencyLevels) {
    isKept ||= level === strongest;
    if (Array.isArray(checksFor(model, level)))
      expected.set(level, isKept ? "accepted" : forbidden);
  }
  return expected;
}
