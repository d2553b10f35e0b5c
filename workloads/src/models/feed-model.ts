import { createFeed } from "../clients/generators/feed.ts";
import type { ConsistencyLevel, ModelEntry } from "./model-entry.ts";

const gone = { "history-gone": "the store has discarded the changes after this position" };
const check = (consistency: ConsistencyLevel) => [
  { checker: "change-feed", options: consistency === "linearizable" ? {} : { consistency } },
];

/** Each process has at most one watch. */
export const changeFeed: ModelEntry = {
  summary: "keys and values, and watches that receive their changes",
  chooseWhen:
    "clients follow the changes of a store, as with etcd's watches or MongoDB's change streams",
  operations: {
    put: { given: "`value`", answers: "`{revision}`, or nothing", refusals: {} },
    get: { given: "", answers: "`{value, revision}`", refusals: {} },
    delete: { given: "", answers: "`{changed, revision}`", refusals: {} },
    txn: {
      given: 'a list of `["put", key, value]` and `["delete", key]`',
      answers: "`{changed, revision}`",
      refusals: {},
    },
    watch: { given: "`{after}`", answers: "", refusals: gone },
    poll: { given: "", answers: "a list of `{key, value, revision, token}`", refusals: gone },
    compact: { given: "`{before}`", answers: "", refusals: gone },
  },
  required: ["put", "get", "watch", "poll"],
  overwrites: ["put", "delete"],
  read: "get",
  absent: { value: null },
  hasConsumers: true,
  hasWatchers: true,
  load: {
    keys: { count: 5, choose: "uniform", rotateAfterOps: 300 },
    operations: [
      { f: "put", weight: 30 },
      { f: "get", weight: 25 },
      { f: "delete", weight: 12 },
      { f: "txn", weight: 5, length: "2..3" },
      { f: "watch", weight: 4 },
      { f: "poll", weight: 8 },
      { f: "compact", weight: 1 },
    ],
  },
  generator: createFeed,
  // The preflight check of a model with consumers runs a script of its own.
  preflight: () => [],
  promises: {
    linearizable: check("linearizable"),
    causal: check("causal"),
    session: check("session"),
    eventual: check("eventual"),
  },
};
