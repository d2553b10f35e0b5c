import t from "tap";
import { failedRestarts } from "../../verdict/checks/failed-restarts.ts";
import { classifyExit } from "../../verdict/exits/classify-exit.ts";
import { crashLoops, exitLine, takeExits } from "./watch-exits.ts";

const linesOf = (...exits: object[]) =>
  exits.flatMap((exit, at) => exitLine(exit as never, exits.slice(0, at) as never) ?? []);

t.test("a crash loop does not flood the progress, or hide other exits", async (t) => {
  const crash = { node: "n1", reason: "status 1" };
  t.strictSame(linesOf(...Array(100).fill(crash), { ...crash, node: "n2" }).slice(1), [
    "n1 exited: status 1",
    "n1 exited: status 1 (further repeats are not shown)",
    "n2 exited: status 1",
  ]);
});

t.test("an unreachable engine is reported once", async (t) => {
  const lost = ["n1", "n2"].map((node) => ({ node, reason: "no engine", cause: "lost-runtime" }));
  t.strictSame(linesOf(...lost), ["n1: no engine"]);
});

const kill = {
  fault: "kill",
  targets: ["db"],
  looks: {},
  effect: { down: ["db"], excused: [] },
  injectedAt: 10e9,
  healedAt: 20e9,
  healed: true,
};

/** The exit of `api` at this time of a load that began a minute after the boot. */
function exitsAt(seconds: number, records: object[]) {
  const loadNs = 60e9;
  const exit = { node: "api", reason: "ECONNREFUSED", atNs: loadNs + seconds * 1e9 };
  const request = {
    workload: { nemesis: {} },
    terms: { topology: { roles: { api: ["api"], db: ["db"] } } },
  };
  const cluster = { unexpectedExits: () => [exit] };
  return takeExits({ request, cluster, loadNs } as never, { records: () => records } as never);
}

t.test("an exit that a missing dependency excuses keeps its reason", async (t) => {
  t.strictSame(linesOf(...exitsAt(21, [kill])), [
    "api exited: ECONNREFUSED. Whitewater starts it again, because a dependency was down",
  ]);
});

t.test("an earlier crash explains a failed restart, however long the boot took", async (t) => {
  const records = [{ ...kill, healed: false, notReady: ["db"] }] as never;
  t.equal(failedRestarts({ records, exits: exitsAt(5, records) }).length, 0);
  t.equal(failedRestarts({ records, exits: exitsAt(25, records) }).length, 1);
});

t.test("a node is in a crash loop after three crashes in a short time", async (t) => {
  const crashes = (node: string, ...seconds: number[]) =>
    seconds.map((at) =>
      classifyExit({ node, atNs: at * 1e9, reason: "", isFatal: false, lastLines: [] }),
    );
  const exits = [
    ...crashes("n1", 1, 2),
    ...crashes("n2", 1, 15, 30),
    ...crashes("n3", 1, 40, 41, 45),
  ];
  t.same(crashLoops(exits), ["n3"]);
});
