import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { checkers, type Op } from "porcupine-ts";
import { formatHeader, formatOp } from "porcupine-ts/internal";
import t from "tap";
import { callCli } from "../../../cluster/cli/testing/call-cli.ts";
import { symptomsOf } from "../../campaign/files/digest.ts";
import { nameFinding } from "../../campaign/findings/name-finding.ts";
import { isKnown } from "../../campaign/findings/notes.ts";
import { tableOf } from "../../operations/table-builder.ts";
import type { FaultResult } from "../../result.ts";
import { check, isolated, pieces, second } from "../../testing/sentence-pieces.ts";
import { lookupOf } from "../anomaly-analysis.ts";
import { classified } from "../classify.ts";
import { sentenceFor } from "../run-sentence.ts";

/** Each call is `SECOND NODE F VALUE [VERSION]`. The third call contradicts the second. */
function history(calls: string): Op[] {
  return calls.split(", ").flatMap((call, process) => {
    const [at, node = "", f = "", text = "", version] = call.split(" ");
    const plain = text.includes("+") ? text.split("+") : text;
    const value = version === undefined ? plain : { value: text, version: Number(version) };
    const op = { process, f, key: "k", index: process * 2, time: Number(at) * second };
    return [
      { ...op, type: "invoke" as const, ...(f !== "read" && f !== "get" && { value }) },
      { ...op, type: "ok" as const, index: op.index + 1, time: op.time + 1e6, node, value },
    ];
  });
}

const anomaly = { kind: "stale-read", key: "k", operation: 4, related: [2] } as const;
const checks = [check(anomaly)];
const summary = (calls: string, ...faults: FaultResult[]): string =>
  sentenceFor({ ...pieces, checks, faults, ops: history(calls) });
/** Lasts from 9.2 s to 12.3 s. */
const kill = (node: string): FaultResult => ({
  ...isolated,
  fault: "kill",
  targets: [node],
  detail: {},
  effect: { down: [node] },
});

const writes = "1 n1 write a, 8 n1 write b";
const puts = "1 n1 put a 0, 8 n1 put b 1";
const lists = "1 n1 append a, 8 n1 read a+b, 20 n2 read a+c, 7 n1 append b, 19 n2 append c";
const stays = `${writes}, 20 n2 read a, 21 n1 read a, 22 n2 read a`;
const reused = `${puts}, 20 n2 put c 1, 21 n2 get c 2, 22 n1 get c 2`;

t.test("a rollback is a lost write, and lag and two leaders keep their names", async (t) => {
  const cases: [title: string, calls: string, ...FaultResult[]][] = [
    ["Lost write", stays],
    ["Stale read", `${stays}, 23 n1 read b`],
    ["Stale read", `${writes}, 20 n2 read a, 21 n2 read a, 22 n2 read a`],
    ["Lost write", `${writes}, 20 n2 read a, 21 n2 cas a+c`],
    ["Stale read", `${stays}, 23 n2 cas b+c`],
    ["Lost write", `${writes}, 20 n1 read a, 21 n1 write c, 22 n1 read c`, kill("n1")],
    ["Stale read", `${writes}, 20 n1 read a, 21 n1 write c, 22 n1 read c`],
    ["Lost write", `${writes}, 11 n2 read a, 12 n2 write c`, kill("n1")],
    ["Stale read", `${writes}, 13 n2 read a, 14 n2 write c`, kill("n2")],
    ["Lost write", "1 n1 put a 0, 8 n1 get b 2, 20 n2 get a 1, 21 n2 put c 1"],
    ["Stale read", "1 n1 put a 0, 8 n1 get b 2, 20 n2 get a 1, 21 n1 put c 2"],
    ["Lost write", reused],
    ["Lost write", `${puts}, 20 n2 put c 1`, kill("n1")],
    ["Split brain", `${puts}, 20 n2 put c 1, 21 n2 get c 2, 22 n1 get b 2`],
    ["Split brain", `${puts}, 20 n2 put c 1, 21 n1 put d 2, 22 n2 get c 2`],
    ["Lost write", `${lists}, 21 n2 read a+c, 22 n1 read a+c`],
  ];
  for (const [title, calls, ...faults] of cases)
    t.equal(summary(calls, ...faults).split(" on ")[0], title, calls);
});

t.test("a baseline that knows a loss by another name of its group still matches", async (t) => {
  for (const [calls, name, former] of [
    [stays, "kv, rollback", "kv, lost write"],
    [reused, "kv, lost write", "kv, split brain"],
  ] as const) {
    const found = classified(checks, lookupOf(tableOf(history(calls))));
    t.same(nameFinding("kv", symptomsOf({ checks: found })), [name]);
    t.ok(isKnown(name, { [former]: "" }));
  }
});

t.test(
  "a write that only the final read misses is lost, which no stale read accepts",
  async (t) => {
    const budget = { stepsMax: 1e6, configurationsMax: 1e6, shouldStop: () => false };
    for (const [reads, name] of [
      ["20 n2 read a", "kv, rollback"],
      ["8.1 n2 read a", "kv, stale read"],
      ["20 n2 read a, 21 n2 write c, 22 n2 read c", "kv, stale read"],
    ] as const) {
      const ops = history(`${writes}, ${reads}`);
      const result = checkers["linearizable"]?.check(ops, { model: "register" }, budget);
      const found = classified([{ ...check(anomaly), ...result }], lookupOf(tableOf(ops)));
      t.same(nameFinding("kv", symptomsOf({ checks: found })), [name], reads);
      t.equal(isKnown(name, { "kv, stale read": "" }), name === "kv, stale read");
      t.ok(isKnown(name, { "kv, rollback": "" }));
      t.equal(isKnown(name, { "kv, lost write": "" }), name === "kv, rollback");
      const title = name === "kv, rollback" ? /^Lost write/ : /^Stale read/;
      t.match(sentenceFor({ ...pieces, checks: found, ops }), title);
    }
  },
);

t.test("a final read from a replica that lags is stale, and keeps its baseline", async (t) => {
  const budget = { stepsMax: 1e6, configurationsMax: 1e6, shouldStop: () => false };
  const appends = "1 n1 append a, 2 n1 append b, 8 n1 append c";
  for (const [reads, name, title] of [
    ["8.014 n2 read a+b", "kv, lagging read", /^Stale read on k: /],
    ["20 n1 read a+b+c, 20.1 n2 read a+b", "kv, lagging read", /^Stale read on k: /],
    ["8.014 n1 read a+b", "kv, lost write", /^Lost write on k \(1 ack/],
    ["8.014 n2 read a+b, 20 n2 read a+b", "kv, lost write", /^Lost write on k \(1 ack/],
  ] as const) {
    const ops = history(`${appends}, ${reads}`);
    const result = checkers["linearizable"]?.check(ops, { model: "append-list" }, budget);
    const found = classified([{ ...check(anomaly), ...result }], lookupOf(tableOf(ops)));
    t.same(nameFinding("kv", symptomsOf({ checks: found })), [name], reads);
    t.match(sentenceFor({ ...pieces, checks: found, ops }), title);
    t.ok(isKnown(name, { "kv, lost write": "" }));
    t.equal(isKnown(name, { "kv, stale read": "" }), name === "kv, lagging read");
  }
  const loss = { ...anomaly, kind: "lost-write" } as const;
  const both = { ...check(loss), class: "lagging-read", anomalies: [loss, { ...loss }] };
  t.same(nameFinding("kv", symptomsOf({ checks: [both] })), ["kv, lagging read", "kv, lost write"]);
  t.notOk(isKnown("kv, lost write", { "kv, lagging read": "" }));
  t.notOk(isKnown("kv, stale read", { "kv, lost write": "" }));
});

t.test("`check` has the same headline", async (t) => {
  const file = join(t.testdir(), "history.jsonl");
  const header = formatHeader({
    whitewater: 1,
    run: "r",
    seed: 1,
    subject: "s",
    model: "register",
  });
  writeFileSync(file, [header, ...history(stays).map(formatOp), ""].join("\n"));
  const { stdout } = await callCli("check", file);
  t.match(stdout, "Lost write on k");
  t.notMatch(stdout, /stale read/i);
});

t.test("a clock fault is named only if it reverses the timestamps of the writes", async (t) => {
  const clock = (node: string, offsetMs: number, rate = 1): FaultResult => {
    return {
      ...kill(node),
      fault: "clock",
      effect: { skewed: [{ node, setting: { offsetMs, rate } }] },
    };
  };
  const calls = "10 n1 write a, 12 n2 write b, 20 n3 read a";
  const ahead = clock("n1", 5000);
  t.match(summary(calls, ahead), "n1 had clock skew (+5 s) when it accepted a, so a got a later");
  t.match(summary(calls, clock("n2", -5000)), "n2 had clock skew (−5 s) when it accepted b");
  t.match(summary(calls, clock("n1", 0, 5)), "last-write-wins");
  const converged = {
    ...check({ ...anomaly, kind: "lost-write", related: [0, 2] }),
    checker: "convergence",
  };
  t.match(
    sentenceFor({ ...pieces, checks: [converged], faults: [ahead], ops: history(calls) }),
    "last-write-wins",
  );
  for (const faults of [
    [clock("n1", -5000)],
    [clock("n2", 5000)],
    [clock("n1", 1000)],
    [clock("n3", 5000)],
    [ahead, clock("n2", 5000)],
    [{ ...ahead, injectedAt: 11 * second }],
  ])
    t.notMatch(summary(calls, ...faults), "last-write-wins");
  t.notMatch(summary(`${calls}, 21 n3 read b`, ahead), "last-write-wins");
});
