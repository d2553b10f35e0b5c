import t from "tap";
import { faultRecords } from "../../../../nemesis/verdict/fault-records.ts";
import { type LoggedRun, logsToCheck } from "./logs-to-check.ts";

const run: LoggedRun = {
  nodes: ["n1", "n2"],
  records: [],
  startedMs: Date.parse("2026-12-26T10:00:00Z"),
  endNs: 60e9,
  safeUntilNs: Number.POSITIVE_INFINITY,
};

t.test("lines get the run's time, unless their timestamp is outside the run", async (t) => {
  const n1 = [
    "1.500000 built in",
    "2026-12-26 10:00:02.250 UTC [7] LOG:  ready",
    "1:M 26 Dec 2026 10:00:03.500 * Ready",
    "2026-12-26 12:00:00 local time",
    "no timestamp",
  ].join("\r\n");
  const logs = logsToCheck({ n1, clients: "panic: not a node" }, run);
  t.strictSame(
    logs.map(({ node, lines }) => [node, lines.map(({ time }) => time)]),
    [
      ["n1", [1.5e9, 2.25e9, 3.5e9, undefined, undefined]],
      ["n2", []],
    ],
  );
});

t.test("a clipped log says so", async (t) => {
  const n1 = "[whitewater] This log is clipped: only its last 8 MiB were saved.\nup\n";
  t.equal(
    logsToCheck({ n1 }, run)[0]?.gap,
    "the log of n1 is truncated (only its last 8 MiB were saved)",
  );
});

t.test(
  "a node is not blamed after a fault damaged its files, or after excess data loss",
  async (t) => {
    const text = "1.000 up\n6.000 starting\npanic: bad checksum\n";
    const value = { id: "wipe-1", fault: "wipe", targets: ["n1"], effect: { damaged: ["n1"] } };
    const records = faultRecords([{ process: "nemesis", f: "inject", time: 5e9, value }]);
    const counts = (change: Partial<LoggedRun>) =>
      logsToCheck({ n1: text, n2: text }, { ...run, ...change }).map(({ lines }) => lines.length);
    t.same(counts({ records }), [1, 3]);
    t.same(counts({ safeUntilNs: 5e9 }), [1, 1]);
  },
);
