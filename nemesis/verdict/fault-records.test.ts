import t from "tap";
import { faultRecords } from "./fault-records.ts";

const line = (time: number, f: string, value: unknown) =>
  ({ process: "nemesis", type: "info", time, f, value }) as const;

const begun = {
  id: "kill-1",
  fault: "kill",
  targets: ["n1"],
  detail: { why: "test" },
  effect: { down: ["n1"] },
};
const looks = { before: { n1: "answers" }, during: { n1: "refused" }, after: { n1: "answers" } };
const judged = { id: "kill-1", effective: true, healed: true, evidence: "seen", looks };

t.test("a record combines the lines with its id, and records are in start order", async (t) => {
  const records = faultRecords([
    line(1, "skip", { id: "pause-1", fault: "pause", reason: "no leader known" }),
    line(2, "inject", begun),
    line(2, "quorum", { majority: false }),
    { process: 3, time: 3, f: "put", value: { id: "kill-1" } },
    line(4, "injected", { id: "kill-1" }),
    line(5, "heal", { id: "kill-1" }),
    line(6, "healed", { id: "kill-1" }),
    line(7, "judge", judged),
  ]);
  t.same(records, [
    {
      id: "pause-1",
      fault: "pause",
      targets: [],
      detail: {},
      effect: {},
      injectedAt: null,
      healDueAt: null,
      healBeganAt: null,
      healedAt: null,
      effective: null,
      healed: null,
      evidence: "",
      looks: {},
      skipped: "no leader known",
    },
    {
      ...begun,
      injectedAt: 2,
      healDueAt: 5,
      healBeganAt: 5,
      healedAt: 6,
      effective: true,
      healed: true,
      evidence: "seen",
      looks,
      skipped: null,
    },
  ]);
});

t.test("a truncated history leaves the missing fields unknown", async (t) => {
  const [record] = faultRecords([line(2, "inject", begun), line(5, "heal", { id: "kill-1" })]);
  t.match(record, { injectedAt: 2, healBeganAt: 5, healedAt: null, effective: null, healed: null });
});

t.test(
  "a failed injection is reported as evidence, and a failed heal has no end time",
  async (t) => {
    const [record] = faultRecords([
      line(2, "inject", begun),
      line(3, "injected", { id: "kill-1", error: "no such container" }),
      line(5, "healed", { id: "kill-1", error: "no such container" }),
    ]);
    t.match(record, { evidence: "could not be injected: no such container", healedAt: null });
  },
);

t.test("a heal that waited for one more probe is recorded as due before that probe", async (t) => {
  const lines = [
    line(2e9, "inject", { id: "reset-1" }),
    line(5e9, "heal", { id: "reset-1", lateNs: 3e8 }),
  ];
  t.match(faultRecords(lines), [{ healDueAt: 4.7e9, healBeganAt: 5e9 }]);
});

t.test("a skip has a code if the load had no time for the fault", async (t) => {
  // Stored histories contain these sentences.
  const reasons = ["the run ended before it began", "another fault was active", "no leader known"];
  const records = faultRecords(
    reasons.map((reason, at) => line(at, "skip", { id: `kill-${at}`, fault: "kill", reason })),
  );
  t.strictSame(
    records.map(({ skipCode }) => skipCode),
    ["too-late", "another-active", undefined],
  );
});
