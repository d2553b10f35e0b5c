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
type Fate = "passes" | "untested" | "once" | "loses" | "miscounts" | "charges twice" | "fails";

export type ExploredPair = {
  readonly operations: readonly [string, string];
  readonly fate: Fate;
  /** Further fields for its entry in the plan. */
  readonly planned?: object;
  /** Further fields for the lines of its races. */
  readonly race?: object;
};

/** Like the requests of GraphQL, it is longer than a line. */
const longRead = `POST /api {"query":"query Order { ${"lines { id quantity } ".repeat(40)}}"}`;

type Call = readonly [slot: 0 | 1, text: string, more?: object];

/** The line of a forced order with these calls, whose texts start with a verb and a target. The last one was held. */
export function forcedOrder(operations: readonly [string, string], calls: readonly Call[]): object {
  const trace = calls.map(([slot, text, more], at) => {
    const [verb = "", ...targets] = text.split(" ", 2);
    const kind = /^(SELECT|FIND|GET)/.test(verb) ? "read" : "write";
    const id = { caller: "api", callee: "db", call: `${verb} ${targets}`, occurrence: 1 };
    const note = at === calls.length - 1 && { note: "was delayed by Whitewater" };
    return {
      who: operations[slot],
      text,
      ...note,
      facts: { ...id, slot, kind, verb, targets, ...more },
    };
  });
  return { trace };
}

/** A run in which the real checker decides an exploration of these pairs. */
export function exploredRun(pairs: readonly ExploredPair[]): RunFiles {
  const ops: Op[] = [];
  const add = (op: object) => ops.push({ index: ops.length, time: ops.length * 1e6, ...op } as Op);
  const record = (f: string, value: object) => add({ process: "nemesis", type: "info", f, value });
  const planned = pairs.map(({ operations, planned: more }) => ({
    ...more,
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
      const calls = slots.map((slot, place) => ({
        slot,
        index: id + place,
        ...endOf(slot, isControl, fate),
      }));
      for (const type of ["invoke", "ok"])
        for (const slot of slots) {
          const f = operations[slot];
          add({ process: slot, type, f, value: { text: `text of ${f}` } });
        }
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
  const pieces = {
    ...rest,
    verdict,
    checks,
    faults: [],
    operations: { ok: table.size, fail: 0, info: 0 },
  };
  return {
    ...base,
    result: { ...pieces, sentence: sentenceFor({ ...pieces, ops }) },
    table,
    trace: {},
  };
}

/** 30 operations, whose 435 pairs include 20 broken ones, an undecided one, and 13 that pass. */
export function wideExploration(): RunFiles {
  const names = Array.from({ length: 30 }, (_, at) => `changeTheOrder${at + 1}`);
  const all = names.flatMap((one, at) => names.slice(0, at).map((other) => [other, one] as const));
  const fates: Fate[] = [...Array(18).fill("loses"), "miscounts", "charges twice", "once"];
  const calls = ["SELECT orders", "POST /charges", "UPDATE orders SET texts = ?, count = ?"];
  return exploredRun(
    all.map((operations, at) => ({
      operations,
      fate: at % 13 === 0 ? (fates[at / 13] ?? "passes") : "untested",
      race: forcedOrder(operations, [
        [0, "SELECT orders"],
        ...calls.map((text): Call => [1, text]),
        ...calls.slice(1).map((text): Call => [0, text]),
      ]),
    })),
  );
}

function endOf(slot: number, isControl: boolean, fate: Fate): object {
  const hasFailed = fate === "fails" && !isControl && slot === 0;
  return hasFailed ? { outcome: "error", status: 500 } : { outcome: "ok", status: 200 };
}

function readsAfter(names: readonly string[], field: string, fate: Fate): object {
  const kept = names.slice(fate === "loses" || fate === "once" ? 1 : 0);
  const texts = Object.fromEntries(kept.map((f) => [f, `‹${f}.text›`]));
  const count = names.length - Number(fate === "miscounts");
  const charges = Array(Math.min(1, names.length) + Number(fate === "charges twice"));
  return {
    [longRead]: { status: 200, body: { [field]: { texts, count } } },
    "the charges": { body: charges.fill(`‹${field}.card›`), isStrict: true, promisedBy: [] },
  };
}
