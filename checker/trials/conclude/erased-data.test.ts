import t from "tap";
import type { Op } from "../../history/history.ts";
import { Exploration } from "../exploration.ts";
import { resultsOf } from "./results.ts";

const pair = { name: "give@kills", kind: "sweep", operations: ["give", "give"] } as const;
const fault = "give@api:db:COMMIT:1:kill-after";
const [shown, gone] = [{ body: ["‹give.note›"] }, { body: [] }];

/** The undecided results of a batch with a kill, from what one read shows of the controls before and after it. */
function doubtsAfter(read: string, before: readonly object[], after: readonly object[]) {
  const exploration = new Exploration("settled");
  const push = (f: string, value: object) =>
    exploration.push({ process: "nemesis", f, value } as Op);
  push("exploration", { pairs: [pair], ignore: [] });
  push("sweep", { pair: pair.name, faults: [{ name: fault, how: "kill-after" }], leftOut: [] });
  const all = [...before, before.at(-1), ...after];
  for (const id of all.keys()) {
    const role = id === before.length ? { fault, trace: [] } : { isControl: true };
    const calls = [{ slot: 0, outcome: "ok" }];
    push("trial", { id, pair: pair.name, isControl: false, calls, ids: {}, ...role });
  }
  for (const [trial, seen] of all.entries())
    push("snapshot", { trial, isSettled: true, reads: { [read]: seen } });
  const comparisons = [exploration.compare(pair)];
  return resultsOf(
    { ops: [], exploration, comparisons, end: undefined, completions: new Map() },
    [],
  ).filter(({ outcome }) => outcome === "undecided");
}

t.test("a kill that erases the data of a control is undecided", async (t) => {
  const erased = [{ causes: [fault], advice: "erased the data of other trials" }];
  const own = (status: number) => ({ status, isOwn: true });

  t.match(doubtsAfter("GET /gifts", [gone], [shown]), erased);
  t.match(doubtsAfter("GET /gifts", [shown, gone], [shown]), erased, "only the latest write");
  t.match(doubtsAfter("GET /{give}", [own(404)], [own(200)]), erased, "without a unique value");
});

t.test("a list with a limit has erased nothing", async (t) => {
  t.same(doubtsAfter("GET /gifts", [shown], [shown]), []);
  t.same(doubtsAfter("GET /gifts", [gone, shown], [shown]), []);
  t.same(doubtsAfter("GET /gifts", [gone], [gone, shown]), []);
  t.same(doubtsAfter("GET /gifts", [{ ...gone, isRequired: false }], [shown]), []);
});

t.test("a list whose pages are all read must have each control", async (t) => {
  t.match(doubtsAfter("GET /gifts?page={page}", [shown], [gone, shown]), [
    { text: "in only some of the controls" },
  ]);
});
