import t from "tap";
import { openLookups } from "../../systems/testing/open-lookups.ts";

const eventually = { http: "GET /${value.ref}", expect: "${body.tickets === value.seats}" };
const book = { args: { ref: "unique", seats: "1..4" }, http: "POST /book", eventually };

// One letter for each lookup: an advance, a hint, or no progress.
const cases = [
  ["a slow worker", "1234", "1234", "aaaa"],
  ["a stale cache", "1234", "1212", "aa--"],
  ["values that repeat, also while the object looks settled", "12121", "1212121", "ahhhh--"],
  ["one call with several steps", "9", "12332", "hhh--"],
] as const;

for (const [name, written, shown, expected] of cases) {
  t.test(name, async (t) => {
    const state = { a: 0 };
    const run = await openLookups(t, state, { book });
    run.make([...written].map((value) => `book a ok ${value}`).join(", "));
    let [last, progress] = [{ advances: 0, hints: 0 }, ""];
    for (state.a of [...shown].map(Number)) {
      const round = Object(await run.poll(false));
      if (round.advances > last.advances) progress += "a";
      else progress += round.hints > last.hints ? "h" : "-";
      last = round;
    }
    t.equal(progress, expected);
  });
}
