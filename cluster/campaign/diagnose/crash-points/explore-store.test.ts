import t from "tap";
import { exploreStore } from "./explore-store.ts";
import { type CrashPoint, nameOf, pointsOf } from "./points.ts";

const traces = [
  { fault: "power-loss" },
  {
    detail: { during: "load" },
    leader: "n2",
    fileOperations: {
      n1: { "fsync log": 800 },
      n2: { "fsync log": 900, "rename tmp": 2 },
      n3: { "fsync log": 700 },
    },
  },
  {
    detail: { during: "restart" },
    fileOperations: { n1: { "unlink lock": 1, "fsync log": 1, "rename tmp": 1 } },
  },
];

/** Each run takes a second. `verdictOf` gets the points at which the run crashed a node. */
async function explore(
  verdictOf: (fired: string[], purpose: string) => string,
  more = {},
  unreached = /^$/,
) {
  let nowMs = 0;
  const { deciding, points } = await exploreStore({
    shape: { nodes: ["n1", "n2", "n3"], isPromised: () => true } as never,
    budgetMs: 60_000,
    signal: new AbortController().signal,
    nowMs: () => nowMs,
    onNote: () => undefined,
    async run(purpose, nemesis) {
      nowMs += 1000;
      const entries = purpose === "learn" ? [] : (nemesis as { faults: CrashPoint[] }).faults;
      const faults = entries.map((one) => ({
        ...one,
        injectedAt: 1,
        effective: !unreached.test(nameOf(one)),
      }));
      const fired = faults.filter(({ effective }) => effective).map(nameOf);
      const result = {
        verdict: verdictOf(fired, purpose) as "valid",
        environment: [],
        faults: (faults[0] ? faults : traces) as never,
      };
      return { result, fired };
    },
    ...more,
  });
  const named = (wanted: string) =>
    points.flatMap(({ name, status }) => (status === wanted ? name : []));
  return { ...deciding, verdict: deciding.result.verdict, named };
}

t.test("the log comes first, and then the rare operations", async (t) => {
  t.strictSame(
    (await explore(() => "valid", { only: ["kill"] }))
      .named("held")
      .filter((name) => name.includes("before")),
    [
      "kill of follower before fsync log",
      "kill of leader before fsync log",
      "kill of n1 before unlink lock during a restart",
      "kill of leader before rename tmp",
      "kill of n1 before fsync log during a restart",
      "kill of n1 before rename tmp during a restart",
    ],
  );
});

t.test("whichever point breaks the store is named, and its run has no other", async (t) => {
  const all = (await explore(() => "valid")).named("held");
  t.equal(all.length, 24);
  for (const bad of all) {
    const { named, fired } = await explore((names) => (names.includes(bad) ? "invalid" : "valid"));
    t.strictSame([named("broken"), fired], [[bad], [bad]]);
  }
});

t.test("a failure that does not recur stays a finding, and blames no single point", async (t) => {
  const { verdict, named } = await explore((_, purpose) =>
    purpose === "crash" ? "invalid" : "valid",
  );
  t.strictSame([verdict, named("broken"), named("suspect").length], ["invalid", [], 4]);
});

t.test("a point holds only if the node crashed there, in a valid run", async (t) => {
  const verdictOf = (fired: string[]) => (fired[0] ? "valid" : "vacuous");
  const some = await explore(verdictOf, {}, /restart/);
  t.strictSame([some.verdict, some.named("unreached").length], ["valid", 12]);
  t.equal((await explore(verdictOf, {}, /./)).verdict, "vacuous");
  const doubt = await explore(([first = ""]) =>
    /before unlink/.test(first) ? "unknown" : "valid",
  );
  t.strictSame([doubt.verdict, doubt.named("undecided").length], ["unknown", 8]);
  t.equal((await explore(verdictOf, { budgetMs: 1000 })).named("untested").length, 20);
});

t.test("an unknown name lists the operations", (t) =>
  t.rejects(
    explore(() => "valid", { only: ["fsync wal"] }),
    /unlink lock, rename tmp, fsync log/,
  ),
);

t.test("no point is to blame if a plain crash fails too, or if a later boot fails", async (t) => {
  const always = await explore((_, purpose) => (purpose === "learn" ? "valid" : "invalid"));
  t.strictSame([always.verdict, always.named("broken")], ["invalid", []]);
  const cut = await explore((_, purpose) => {
    if (purpose === "confirm") throw new Error("interrupted");
    return purpose === "learn" ? "valid" : "invalid";
  });
  t.strictSame([cut.verdict, cut.named("suspect").length], ["invalid", 4]);
});

t.test("a start that syncs every file has the unchanged ones last", async (t) => {
  const idle = { "fsync a": 1, "fsync b": 1, "fsync c/*": 1 };
  const n1 = { ...idle, "fsync base": 2, "pwrite base/*": 3, "fsync base/*": 700 };
  const faults = [{ detail: { during: "restart" }, fileOperations: { n1 } }];
  const shape = { nodes: ["n1"], isPromised: (fault: string) => fault === "kill" };

  t.strictSame(
    pointsOf(faults as never, shape as never)
      .filter(({ moment }) => moment === "before")
      .map(({ operation }) => operation),
    ["fsync a", "fsync base", "pwrite base/*", "fsync base/*", "fsync b", "fsync c/*"],
  );
});
