import type { Op } from "porcupine-ts";
import t from "tap";
import { loadOf } from "../../run-request.ts";
import { settleRun } from "../../testing/settle-run.ts";

/** A letter is one pause in a stall: `g` is good, `s` met no request, and `a` is still active. `o` is a good one of another entry. */
function isMadeUp(planned: string, added: string): boolean {
  const letters = [...planned, ...added];
  const note = (f: string, time: number, value: object) => ({
    process: "nemesis",
    type: "info",
    f,
    time,
    value,
  });
  const lines = letters.flatMap((letter, at) => {
    const [id, time] = [`pause-${at}`, at * 2e9];
    return [
      note("inject", time, { id, fault: "pause" }),
      ...(letter === "s" ? [] : [{ process: at, type: "invoke", f: "put", time }]),
      note("healed", time + 1e9, { id }),
      note("judge", time + 1e9, { id, effective: letter === "a" ? null : true }),
    ];
  });
  const ops = [...lines, note("stall", 60e9, { ms: 60_000 })] as Op[];
  const origins = new Map(
    letters.map((one, at) => [`pause-${at}`, one === "o" ? "follower" : "leader"]),
  );
  const { gaps } = settleRun({ ...loadOf(ops, ["n1"]), roundStarts: [planned.length], origins });
  return !gaps.some(({ code }) => code === "no-operations:pause");
}

t.test("only a complete round makes up for a spoiled fault", async (t) => {
  t.ok(isMadeUp("gs", "gg"));
  t.ok(isMadeUp("gg", "gs"));
  t.notOk(isMadeUp("os", "oo"), "another entry with the same fault");
  for (const added of ["", "g", "sg", "ga"]) t.notOk(isMadeUp("gs", added), added);
});
