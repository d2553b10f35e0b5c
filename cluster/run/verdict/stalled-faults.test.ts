import t from "tap";
import { unlessMadeUp } from "./stalled-faults.ts";
import { noOperations } from "./vacuous-reasons.ts";

/** A letter is one pause in a stall: `g` is good, `s` met no request, and `a` is still active. `o` is a good one of another entry. */
function isMadeUp(planned: string, added: string): boolean {
  const windows = [...planned, ...added].map((letter, at) => {
    const record = { id: letter, fault: "pause", effective: letter === "a" ? null : true };
    return { record, from: at * 2e9, to: at * 2e9 + 1e9 };
  });
  const run = {
    topology: { groups: [] },
    windows,
    records: windows.map(({ record }) => record),
    calls: windows.flatMap(({ record, from }) => (record.id === "s" ? [] : { at: from })),
    ops: [{ process: "nemesis", f: "stall", time: 60e9, value: { ms: 60_000 } }],
  };
  const origins = new Map(
    [..."gsao"].map((id) => [id, { nodes: id === "o" ? "follower" : "leader" }]),
  );
  return (
    unlessMadeUp(noOperations, run as never, { roundStarts: [planned.length], origins }).length ===
    0
  );
}

t.test("only a complete round makes up for a spoiled fault", async (t) => {
  t.ok(isMadeUp("gs", "gg"));
  t.ok(isMadeUp("gg", "gs"));
  t.notOk(isMadeUp("os", "oo"), "another entry with the same fault");
  for (const added of ["", "g", "sg", "ga"]) t.notOk(isMadeUp("gs", added), added);
});
