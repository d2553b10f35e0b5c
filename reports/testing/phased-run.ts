import { checkers, type Op } from "porcupine-ts";
import { structureOf } from "../operations/load-structure.ts";
import type { CheckerResult } from "../result.ts";
import { type SyntheticRun, syntheticRun } from "./synthetic-run.ts";

/** Markup in a name must stay text. */
export const secondPhase = "<b>chaos</b>";

const budget = { stepsMax: 1, configurationsMax: 1, shouldStop: () => false };

/** An invalid run with two phases of 10 s, even clients in `writers` and odd ones in `readers`, and a panic in n2's log. */
export function phasedRun(): SyntheticRun {
  const run = syntheticRun({ verdict: "invalid", operations: 300 });
  const line = (f: string, time: number, value: object): Op => {
    const index = run.ops.findIndex((op) => op.time >= time) - 0.5;
    return { process: "nemesis", type: "info", index, time, f, value };
  };
  const clients = new Set(run.ops.flatMap(({ process }) => (process === "nemesis" ? [] : process)));
  const marks = [
    ...[...clients].map((process) =>
      line("group", 0, { name: process % 2 ? "readers" : "writers", process }),
    ),
    ...["load", secondPhase, null].map((name, place) => line("phase", place * 10e9, { name })),
  ];
  const ops = [...marks, ...run.ops].sort((a, b) => a.index - b.index);
  const lines = [{ text: "panic: <i>index</i> 7", time: 12e9 }, { text: "\tmain.go:12" }];
  const found = checkers["logs"]?.check([], { logs: [{ node: "n2", lines }] }, budget);
  const checks = [...run.result.checks, { ...found, checker: "logs", tookMs: 0 } as CheckerResult];
  const logs = {
    ...run.logs,
    n2: `${run.logs["n2"]}${lines.map(({ text }) => text).join("\n")}\n`,
  };
  return { ...run, result: { ...run.result, checks }, ops, logs, load: structureOf(ops) };
}
