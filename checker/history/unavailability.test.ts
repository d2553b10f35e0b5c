import t from "tap";
import type { Op } from "./history.ts";
import { silenceAt } from "./unavailability.ts";

type Ended = readonly [Op["type"], number];

/** Sequential operations, each with its outcome and its end time in seconds, plus one line at second 10. */
function historyOf(...operations: readonly Ended[]): {
  readonly ops: readonly Op[];
  readonly place: number;
} {
  const lines = operations.flatMap(([type, second], process) => [
    { process, type: "invoke" as const, time: (second - 0.5) * 1e9 },
    { process, type, time: second * 1e9 },
  ]);
  const quorum = { process: "nemesis" as const, type: "info" as const, time: 10e9 };
  const sorted = [...lines, quorum].sort((a, b) => a.time - b.time);
  const ops = sorted.map((line, index): Op => ({ index, f: "get", ...line }));
  return { ops, place: sorted.indexOf(quorum) };
}

t.test("a silence lasts from the last acknowledged operation to the next one", async (t) => {
  const cases: readonly (readonly [string, readonly Ended[]])[] = [
    [
      "after 4.00 s",
      [
        ["ok", 2],
        ["ok", 4],
        ["info", 6],
        ["fail", 12],
      ],
    ],
    [
      "from 4.00 s to 12.00 s",
      [
        ["ok", 4],
        ["fail", 8],
        ["ok", 12],
        ["ok", 14],
      ],
    ],
    [
      "before 12.00 s",
      [
        ["info", 4],
        ["ok", 12],
      ],
    ],
  ];
  for (const [when, operations] of cases) {
    const { ops, place } = historyOf(...operations);
    t.equal(silenceAt(ops, place).text, `no operation was acknowledged ${when}`);
  }
  const { ops, place } = historyOf(["fail", 4]);
  t.equal(silenceAt(ops, place).text, "no operation was ever acknowledged");
});
