// Compares the outages of seeded random histories, and the verdicts that follow from them, with a brute-force reference.
import t from "tap";
import { checkers, isReadOnly } from "../../checkers.ts";
import type { Op } from "../../history/history.ts";
import { Outages } from "../../history/outages.ts";
import { isServed } from "../../history/served.ts";
import { createRandom } from "../../testing/random.ts";
import { longestMs, randomHistory, referenceOutages } from "../../testing/references/outages.ts";
import { unlimited } from "../../testing/script.ts";
import { quorumLossesIn } from "../evidence/excuses.ts";
import { owedBetween, owedNs } from "../evidence/owed-stretches.ts";

const histories = Array.from({ length: 120 }, (_, seed) => randomHistory(createRandom(seed)));
const lanes = ["read", "write", "cas"].flatMap((f) =>
  [undefined, "a", "b"].map((shard) => ({ f, shard })),
);
const limitMs = 4000;

/** The seeds for which `agrees` is false. */
const failing = (agrees: (ops: Op[]) => boolean): number[] =>
  histories.flatMap((ops, seed) => (agrees(ops) ? [] : seed));

t.test("each lane has exactly the outages of the reference", async (t) => {
  const agrees = (ops: Op[]): boolean => {
    const owed = owedBetween(quorumLossesIn(ops));
    const found = new Outages(isReadOnly, limitMs / 2).read(ops).map((one) => {
      const lengths = [[{ fromNs: 0, toNs: Infinity }], owed].map(
        (when) => owedNs(one, when) / 1e6,
      );
      return [one.f, one.shard, one.fromNs / 1e6, ...lengths];
    });
    const expected = lanes.flatMap((lane) =>
      referenceOutages(ops, lane, limitMs / 2).map((steps) => {
        const owedMs = longestMs(steps, ({ isFresh }) => isFresh);
        return [lane.f, lane.shard, steps[0]?.fromMs, longestMs(steps, () => true), owedMs];
      }),
    );
    const text = (all: unknown[][]) => String(all.filter((one) => Number(one[3]) > 100).sort());
    return text(found) === text(expected);
  };
  t.same(failing(agrees), []);
});

t.test("maxOutage measures the longest outage of all requests in the reference", async (t) => {
  const verdicts = new Set<string | undefined>();
  const agrees = (ops: Op[]): boolean => {
    const result = checkers["service"]?.check(ops, { goneAtMostMs: limitMs * 2 }, unlimited);
    const lengths = referenceOutages(ops, {}, Infinity).map((steps) =>
      longestMs(steps, ({ isOwed }) => isOwed),
    );
    const goneMs = Math.max(...lengths);
    verdicts.add(result?.verdict);
    return (
      result?.stats?.["goneMs"] === goneMs &&
      (result.verdict === "invalid") === goneMs > limitMs * 2
    );
  };
  t.same(failing(agrees), []);
  t.same([...verdicts].sort(), ["invalid", "vacuous", "valid"]);
});

/** By how much the outage that begins at a return of the quorum exceeds the limit. Requests before that line do not count. */
function lateMs(ops: Op[], start: Op, lane: Partial<(typeof lanes)[0]>, untilNs = Infinity) {
  const request = { ...start, process: -1, f: lane.f ?? "write", key: lane.shard ?? "a" };
  const failure: Op[] = [
    { ...request, type: "invoke", time: start.time - 1e6 },
    { ...request, type: "fail" },
  ];
  // The number of a process is the index of its invocation.
  const later = ops.slice(start.index + 1).filter((op) => !(Number(op.process) < start.index));
  const lines = [...failure, ...later].map((op, index) => ({ ...op, index }));
  const untilMs = Math.min(untilNs, later.find(({ f }) => f === "quorum")?.time ?? Infinity) / 1e6;
  const [steps = []] = referenceOutages(lines, lane, lane.f ? limitMs / 2 : limitMs);
  return longestMs(steps, ({ toMs }) => toMs <= untilMs) - 1 - limitMs;
}

t.test("recovery blames only outages of the reference, and misses no total one", async (t) => {
  let blamed = 0;
  const agrees = (ops: Op[]): boolean => {
    const result = checkers["recovery"]?.check(ops, { withinMs: limitMs }, unlimited);
    const returns = ops.filter(({ f, value }) => f === "quorum" && Object(value).majority);
    return returns.every((start) => {
      const later = ops.slice(start.index + 1);
      const served = later.find(isServed);
      if (result?.anomalies.some(({ since }) => since === start.time)) {
        blamed += 1;
        // Later faults do not excuse a system that never serves again.
        const lines = served
          ? ops
          : ops.map((op) => (/inject|healed/.test(op.f) ? { ...op, f: "" } : op));
        return [{}, ...lanes].some((lane) => lateMs(lines, start, lane) > 0);
      }
      const event = later.find((op) => op === served || op.f === "inject");
      return later.some(({ f }) => f === "phase") || lateMs(ops, start, {}, event?.time) <= 0;
    });
  };
  t.same(failing(agrees), []);
  t.ok(blamed > 20, `${blamed} were blamed`);
});
