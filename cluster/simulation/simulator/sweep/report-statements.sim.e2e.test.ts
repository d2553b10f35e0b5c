import { checkers, type Op } from "porcupine-ts";
import t from "tap";
import { lookupOf } from "../../../../reports/explanation/anomaly-analysis.ts";
import { focuses } from "../../../../reports/explanation/anomaly-view.ts";
import { affectedKeys, lostWritesIn } from "../../../../reports/explanation/totals.ts";
import { tableOf } from "../../../../reports/operations/table-builder.ts";
import { simulateAndCheck } from "../check-simulated.ts";
import { createPlan } from "../sim-plan.ts";
import type { Simulated } from "../simulate.ts";
import { loadBuiltIn, registries } from "../testing/shipped-workload.ts";

// Each statement of a report is compared with a count from the raw history and the simulator's true leaders.

const budget = { stepsMax: 1e7, configurationsMax: 1e7, shouldStop: () => false };
type Call = { readonly start: Op; readonly end: Op };

function callsIn(ops: readonly Op[]): Call[] {
  const pending = new Map<Op["process"], Op>();
  return ops.flatMap((op) => {
    if (op.type === "invoke") pending.set(op.process, op);
    const start = pending.get(op.process);
    return start === undefined || op.type === "invoke" ? [] : { start, end: op };
  });
}

/** The node with the highest term that had been won by then. */
function leaderAt(turns: Simulated["turns"], time: number): string | undefined {
  return Object.entries(turns)
    .flatMap(([node, own]) => own.map((turn) => ({ node, ...turn })))
    .filter(({ role, at }) => role === "leader" && at <= time)
    .sort((a, b) => a.term - b.term)
    .at(-1)?.node;
}

const isRead = ({ end }: Call): boolean => end.f === "read" && end.type === "ok";
const has = ({ end }: Call, element: unknown): boolean =>
  Array.isArray(end.value) && end.value.includes(element);

for (const [name, bug, seed] of [
  // A deposed leader acknowledges writes after its pause.
  ["append", "M20", 2425078213],
  ["quickstart", "M28", 56],
  ["sim-default", "M20", 2],
  ["sim-append", "M16", 2],
] as const) {
  t.test(`the report of ${name} with ${bug} agrees with its history`, async (t) => {
    const plan = createPlan({ workload: loadBuiltIn(name), bug }, registries);
    const { simulated, judged } = simulateAndCheck(plan, seed);
    const { ops } = simulated.load;
    const calls = callsIn(ops);
    const onKey = (key: unknown) => calls.filter(({ start }) => start.key === key);
    const facts = { bands: [], traces: {}, inside: null, raftHeld: false };
    const [focus] = focuses(judged.checks, { ...facts, lookup: lookupOf(tableOf(ops)) });

    const counts = { ok: 0, fail: 0, info: 0 };
    for (const { end } of calls) counts[end.type as keyof typeof counts]++;
    t.same(judged.operations, counts);

    const failovers = judged.exercised?.failovers ?? [];
    t.ok(failovers.length > 0);
    t.same(
      failovers.map(({ to, at }) => [to, at]),
      failovers.map(({ at }) => [leaderAt(simulated.turns, at), at]),
      "each failover went to the elected leader",
    );

    const model = judged.checks[0]?.stats?.["model"] as string;
    const keys = [...new Set(calls.flatMap(({ start }) => start.key ?? []))];
    const wrong = keys.filter((key) => {
      const own = ops.filter((op) => op.key === key).map((op, index) => ({ ...op, index }));
      return checkers["linearizable"]?.check(own, { model }, budget).verdict === "invalid";
    });
    t.ok(wrong.length > 0);
    t.same(affectedKeys(judged.checks).sort(), wrong.sort());

    const shown = focus?.operations ?? [];
    const callOf = (index: unknown) => calls.find(({ start }) => start.index === index) as Call;
    const named = shown.filter(({ part }) => part !== "context").map(({ index }) => callOf(index));
    t.same(
      shown.map((one) => [one.call, one.return]),
      shown.map(({ index }) => [callOf(index).start.time, callOf(index).end.time]),
    );
    t.match(judged.sentence, ` at ${(callOf(focus?.operation).end.time / 1e9).toFixed(2)} s`);
    const concurrent = onKey(focus?.key).filter(
      (one) =>
        !named.includes(one) &&
        named.some(({ start, end }) => one.start.index < end.index && start.index < one.end.index),
    );
    t.equal(shown.length - named.length + (focus?.omitted ?? 0), concurrent.length);

    if (model !== "append-list") return;
    const lost = keys.flatMap((key) => {
      const last = onKey(key).findLast(isRead) as Call;
      const appends = onKey(key).filter(({ end }) => end.f === "append" && end.type === "ok");
      return appends.filter(({ start }) => !has(last, start.value));
    });
    t.equal(lostWritesIn(judged.checks)?.count ?? 0, lost.length);
    const write = callOf(focus?.rival);
    const firstMiss = onKey(focus?.key)
      .filter((one) => isRead(one) && one.start.index > write.end.index)
      .sort((a, b) => a.start.index - b.start.index)
      .find((read) => !has(read, write.start.value));
    t.ok(named.includes(firstMiss as Call), "the first read that lacks the write is shown");
  });
}
