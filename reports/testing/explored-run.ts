import { checkers, type Op } from "porcupine-ts";
import { unlimited } from "../../checker/testing/script.ts";
import { lookupOf } from "../explanation/anomaly-analysis.ts";
import { classified } from "../explanation/classify.ts";
import { sentenceFor } from "../explanation/run-sentence.ts";
import { tableOf } from "../operations/table-builder.ts";
import type { CheckerResult } from "../result.ts";
import type { RunFiles } from "../run-files.ts";
import { syntheticRun } from "./synthetic-run.ts";

/** What happens when the two operations of a pair run at once. `once` is a loss that does not recur. */
type Fate = "passes" | "untested" | "once" | "loses" | "miscounts" | "charges twice";

export type ExploredPair = {
  readonly operations: readonly [string, string];
  readonly fate: Fate;
  /** Further fields for the lines of its races. */
  readonly race?: object;
};

/** Like the requests of GraphQL, it is longer than a line. */
export const longRead: string = `POST /api {"query":"query Order { ${"lines { id quantity } ".repeat(40)}}"}`;

/** A run in which the real checker decides an exploration of these pairs. */
export function exploredRun(pairs: readonly ExploredPair[]): RunFiles {
  const ops: Op[] = [];
  const add = (op: object) => ops.push({ index: ops.length, time: ops.length * 1e6, ...op } as Op);
  const record = (f: string, value: object) => add({ process: "nemesis", type: "info", f, value });
  const planned = pairs.map(({ operations }) => ({
    name: operations.join("+"),
    kind: "race",
    operations,
  }));
  record("exploration", { pairs: planned, ignore: [] });
  const controls = ["", "0", "1", "01", "10"];
  for (const { operations, fate, race } of pairs.filter((one) => one.fate !== "untested"))
    for (const [at, order] of [...controls, "race", "01", "race", ...controls].entries()) {
      const [id, isControl] = [ops.length, order !== "race"];
      const slots = [...(isControl ? order : "01")].map(Number);
      const calls = slots.map((slot, place) => ({ slot, index: id + place, outcome: "ok" }));
      for (const type of ["invoke", "ok"])
        for (const slot of slots) add({ process: slot, type, f: operations[slot], value: {} });
      const line = { id, pair: operations.join("+"), isControl, setup: [], calls, ids: {} };
      record("trial", { ...line, ...(!isControl && race) });
      const isSound = isControl || (fate === "once" && at > controls.length);
      const names = slots.map((slot) => operations[slot] as string);
      const reads = readsAfter(names, operations.join("_"), isSound ? "passes" : fate);
      record("snapshot", { trial: id, isSettled: true, reads });
    }
  record("explored", { skipped: {}, doubts: [] });
  const table = tableOf(ops);
  const found = { ...checkers["trials"]?.check(ops, {}, unlimited), checker: "trials", tookMs: 0 };
  const checks = classified([found as CheckerResult], lookupOf(table));
  const base = syntheticRun({ verdict: "valid", operations: 50 });
  const { verdict } = found as CheckerResult;
  const { claims: _, ...rest } = base.result;
  const pieces = { ...rest, verdict, checks, faults: [] };
  return {
    ...base,
    result: { ...pieces, sentence: sentenceFor({ ...pieces, ops }) },
    table,
    trace: {},
  };
}

function readsAfter(names: readonly string[], field: string, fate: Fate): object {
  const kept = names.slice(fate === "loses" || fate === "once" ? 1 : 0);
  const texts = Object.fromEntries(kept.map((f) => [f, `‹${f}.text›`]));
  const count = names.length - Number(fate === "miscounts");
  const charges = Array(Math.min(1, names.length) + Number(fate === "charges twice"));
  return {
    [longRead]: { body: { [field]: { texts, count } } },
    "the charges": { body: charges.fill(`‹${field}.card›`), isStrict: true, promisedBy: [] },
  };
}
