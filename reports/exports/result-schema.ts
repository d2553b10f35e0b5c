import { classes } from "../explanation/anomaly-classes.ts";

// JSON Schema (draft 7) of `result.json`, published as reports/result.schema.json by `npm run schemas`. Version 1 may gain
// fields, so extensible objects are open. The test that validates real runs closes them.

type Schema = { readonly [keyword: string]: unknown };

/** An object that requires all these fields except the `optional` ones. */
function object(fields: Readonly<Record<string, Schema>>, description?: string): Schema {
  const entries = Object.entries(fields);
  return {
    type: "object",
    ...(description === undefined ? {} : { description }),
    required: entries.flatMap(([name, field]) => (field["optional"] === undefined ? name : [])),
    properties: Object.fromEntries(
      entries.map(([name, field]) => [name, field["optional"] ?? field]),
    ),
  };
}

function optional(schema: Schema): Schema {
  return { optional: schema };
}

function listOf(items: Schema): Schema {
  return { type: "array", items };
}

const text: Schema = { type: "string" };
const texts: Schema = listOf(text);
const count: Schema = { type: "integer", minimum: 0 };
const verdict: Schema = { enum: ["valid", "invalid", "unknown", "vacuous"] };
const moment: Schema = {
  type: ["number", "null"],
  description: "Nanoseconds since the run began; null: it did not happen.",
};

const fault: Schema = object({
  id: { ...text, description: "Unique within the run: kind and number, as in the schedule." },
  fault: { ...text, description: "Its kind." },
  targets: { ...texts, description: "Names of nodes." },
  detail: { type: "object", description: "What was drawn for it; depends on the kind." },
  effect: optional({ type: "object", description: "What it did to nodes and links." }),
  leader: optional({
    ...text,
    description: "Who led when its targets were chosen, where that is known.",
  }),
  injectedAt: moment,
  healedAt: moment,
  effective: {
    type: ["boolean", "null"],
    description: "Whether a probe saw its effect; null: not judged.",
  },
  evidence: { ...text, description: "What the probes saw before, during and after." },
  skipped: { type: ["string", "null"], description: "Why it was not injected; null: it was." },
});

const exercised: Schema = object(
  {
    leader: {
      enum: ["reported", "inferred", "several", "unknown"],
      description:
        "How the leader is known. With several and unknown, failovers cannot be observed.",
    },
    failovers: listOf(object({ from: text, to: text, at: moment })),
    failoverNeedsMs: optional({
      ...count,
      description: "If the duration left no room for a failover: the shortest duration that does.",
    }),
    restarts: { ...count, description: "How often a node was stopped and came back." },
    fullRestarts: { ...count, description: "How often all nodes were at once." },
    skipped: listOf(object({ fault: text, reason: text })),
  },
  "What the run put the system through; absent in older files.",
);

const coreOperation: Schema = object({
  index: count,
  process: { type: "integer" },
  f: text,
  outcome: { enum: ["ok", "refused", "maybe", "open"] },
  expected: optional(text),
  observed: optional(text),
});

const deadEnd: Schema = object({
  kind: { enum: ["impossible", "twice"] },
  order: listOf(count),
  states: texts,
  moreStates: count,
  orders: count,
});

const orders: Schema = object({ orders: count, deadEnds: listOf(deadEnd), more: count });

const answeredCopy: Schema = {
  type: "object",
  properties: { status: { type: "integer" }, error: text, notSent: text },
};

const detail: Schema = object(
  {
    kind: { enum: ["silence", "late", "deposed", "answer", "promise", "exit"] },
    away: optional({ ...text, description: "How nodes that were not waited for stayed away." }),
    core: optional(texts),
    leader: optional(text),
    term: optional(count),
    due: optional({ enum: ["ok", "no ok", "fail", "info", "no ErrMaybe"] }),
    why: optional(text),
    copies: optional(listOf(answeredCopy)),
    name: optional(text),
    promise: optional(text),
    reason: optional(text),
    isCorrupt: optional({ type: "boolean" }),
    gap: optional(object({ from: count, to: count })),
  },
  "What `expected` and `observed` say, in fields; which ones depends on the kind.",
);

const isolation: Schema = object(
  {
    name: text,
    title: text,
    effect: text,
    excludes: texts,
    cycle: listOf(object({ from: count, to: count, kind: text, reason: text })),
  },
  "Of transactions: the anomaly, the weakest levels that do not allow it, and its cycle by the indices of invocations.",
);

const storyCell: Schema = { anyOf: [object({ text, mark: optional(text) }), { type: "null" }] };

const story: Schema = object(
  {
    title: text,
    columns: texts,
    rows: listOf(object({ at: { anyOf: [{ type: "number" }, text] }, cells: listOf(storyCell) })),
  },
  "How it came about: a column for each who took part, a row for each moment (nanoseconds) or place.",
);

const anomaly: Schema = object({
  kind: {
    ...text,
    description: "Kind of contradiction, as its checker found it: stale-read, unordered, ...",
  },
  key: optional(text),
  operation: optional({
    ...count,
    description: "Index of the invocation that cannot be explained.",
  }),
  related: listOf(count),
  expected: optional(text),
  observed: optional(text),
  reason: optional(text),
  detail: optional(detail),
  core: optional(listOf(coreOperation)),
  isMinimal: optional({ type: "boolean" }),
  areOthersTimely: optional({ type: "boolean" }),
  orders: optional(orders),
  isolation: optional(isolation),
  story: optional(story),
  time: optional({ type: "number", description: "Nanoseconds since the run began." }),
  since: optional({
    type: "number",
    description: "Nanoseconds since the run began, when what did not happen was due.",
  }),
  nodes: optional(texts),
});

const openOperation: Schema = object({ index: count, text });

const progress: Schema = object(
  {
    key: optional(text),
    ordered: count,
    of: count,
    state: text,
    due: { anyOf: [openOperation, { type: "null" }], description: "The next to be ordered." },
    open: { type: "array", items: openOperation, description: "Under way then, at most 16." },
    openCount: count,
    undecidedKeys: count,
  },
  "How far a linearizability check got that a limit ended, on the key that it was at.",
);

const check: Schema = object({
  checker: text,
  verdict,
  summary: text,
  anomalies: listOf(anomaly),
  class: optional({
    enum: Object.keys(classes),
    description: "What its first anomaly is called, from its operations; as on the page.",
  }),
  progress: optional(progress),
  stats: optional({ type: "object" }),
  tookMs: { type: "number", minimum: 0 },
});

/** What `result.json` of version 1 holds. */
export const resultSchema: Schema = {
  $schema: "http://json-schema.org/draft-07/schema#",
  title: "the result of a Whitewater run",
  description: "Written last and by rename: a folder that holds it holds a finished run.",
  ...object({
    whitewater: { const: 1, description: "Version of this format." },
    run: { ...text, description: "Name of the run; the same for equal simulated runs." },
    verdict,
    sentence: { ...text, description: "The one sentence, for people." },
    workload: text,
    subject: text,
    driver: { enum: ["docker", "process", "sim", "running"] },
    nodes: texts,
    options: {
      type: "object",
      description: "Of the subject, every default written out.",
      additionalProperties: { type: ["number", "boolean"] },
    },
    seed: count,
    bug: {
      type: ["string", "null"],
      description: "Id of the planted bug; null: the correct build.",
    },
    startedAt: { ...text, description: "ISO 8601." },
    durationMs: { type: "number", minimum: 0 },
    repeat: { ...text, description: "The command that repeats the run." },
    operations: object({ ok: count, fail: count, info: count }),
    droppedArrivals: {
      ...count,
      description: "Arrivals that the open loop could not start because all clients were busy.",
    },
    arrivals: optional({
      ...count,
      description: "All that the rate asked for; absent in the closed loop, and in older files.",
    }),
    faults: listOf(fault),
    exercised: optional(exercised),
    vacuous: { ...texts, description: "Why nothing was proven; empty when something was." },
    skippedFaults: {
      ...texts,
      description: "Kinds that the driver cannot do and that were left out.",
    },
    unpromisedFaults: optional({
      ...texts,
      description: "Kinds left out because the subject does not promise to survive them.",
    }),
    notJudged: optional({
      ...texts,
      description: "What the verdict might be taken to speak of, and does not.",
    }),
    checks: listOf(check),
    environment: { ...texts, description: "What failed around the subject." },
    interrupted: { type: "boolean" },
    clockErrorNs: optional({
      ...count,
      description:
        "How far the nodes' times may be off from the history's; absent where both read one clock.",
    }),
    provenance: {
      type: "object",
      description: "git commit, image digest, kernel, engine, versions, event-loop delay, ...",
      additionalProperties: text,
    },
  }),
};
