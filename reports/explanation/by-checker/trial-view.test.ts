import { readFileSync } from "node:fs";
import t from "tap";
import { patterns } from "../../../checker/trials/conclude/patterns.ts";
import { formatRunMarkdown } from "../../exports/markdown-reports.ts";
import {
  type ExploredPair,
  exploredRun,
  forcedOrder,
  wideExploration,
} from "../../testing/explored-run.ts";
import { viewModel } from "../../view-model.ts";
import { pairMatrix } from "./pair-matrix.ts";
import { remediesFile, trialDiff } from "./trial-diff.ts";
import { explorationIn, trialFindings, trialResults, untestedTrials } from "./trial-view.ts";

t.test("all outputs have the findings in one order, with repeated effects first", async (t) => {
  const files = exploredRun([
    { operations: ["like", "share"], fate: "miscounts" },
    { operations: ["edit", "move"], fate: "loses" },
    { operations: ["pay", "renew"], fate: "charges twice" },
    { operations: ["rename", "tag"], fate: "loses" },
  ]);
  const { result } = files;
  const order = ["pay+renew", "edit+move", "rename+tag", "like+share"];

  t.same(
    trialFindings(result.checks).map(({ pairs }) => pairs[0]),
    order,
  );
  t.match(result.sentence, "when pay and renew ran at once");
  t.match(trialResults(result)[0], [
    "Findings",
    order.map((only, at) => ({ number: at + 1, replay: only })),
  ]);
  t.match(
    viewModel(files).focuses,
    order.map((pair) => ({ sentence: pair.replace("+", " and ") })),
  );
});

const operations = ["edit", "move"] as const;

function patternOf(fate: ExploredPair["fate"], calls: Parameters<typeof forcedOrder>[1]) {
  const { result } = exploredRun([{ operations, fate, race: forcedOrder(operations, calls) }]);
  return trialFindings(result.checks)[0]?.pattern?.name;
}

/** Both actors read, and then both write. */
const crossed = (read: string, ...writes: string[]) =>
  [
    [0, read],
    [1, read],
    ...([1, 0] as const).flatMap((slot) => writes.map((write) => [slot, write] as const)),
  ] as const;

t.test("a pattern needs both its calls and its damage", async (t) => {
  const paying = crossed("SELECT orders", "POST /charges", "UPDATE orders SET state = ?");

  t.equal(patternOf("charges twice", paying), "check-then-act");
  t.equal(patternOf("miscounts", paying), undefined);
  t.equal(patternOf("charges twice", crossed("SELECT users", "POST /charges")), undefined);
  t.equal(
    patternOf("loses", crossed("FIND posts", "UPDATE posts SET texts = ?")),
    "read-modify-write",
  );
  t.equal(patternOf("loses", crossed("FIND posts", "UPDATE posts SET other = ?")), undefined);
  for (const [write, name] of Object.entries({
    "UPDATE posts SET count = ?": "read-modify-write",
    "UPDATE posts {_id: ?} {$set: {count: ?}}": "read-modify-write",
    "UPDATE posts SET count = count + ?": undefined,
    "UPDATE posts SET count = (SELECT count(*) FROM likes)": undefined,
    "UPDATE posts {_id: ?} {$inc: {count: ?}}": undefined,
  }))
    t.equal(patternOf("miscounts", crossed("FIND posts", write)), name, write);
});

t.test("the check before an outside call is the read of the state that follows it", async (t) => {
  const reads = ["sessions", "orders", "payments", "lines"].map((name) => `SELECT ${name}`);
  const writes = [
    "UPDATE sessions",
    "POST /charges",
    "INSERT payments",
    "UPDATE orders",
    "UPDATE lines",
  ];
  const race = forcedOrder(operations, [
    ...reads.map((text) => [0, text] as const),
    ...writes.map((text) => [1, text] as const),
    [0, "POST /charges"],
  ]);
  const { result } = exploredRun([{ operations, fate: "charges twice", race }]);

  t.match(
    trialFindings(result.checks)[0]?.calls?.find(({ part }) => part === "stale read"),
    { text: "SELECT orders" },
  );
});

t.test("a server error gets the name of its conflict", async (t) => {
  for (const [failure, name] of Object.entries({
    "deadlock (40P01)": "deadlock",
    "serialization failure (40001)": "unhandled-conflict",
    "write conflict (112)": "unhandled-conflict",
    "lock timeout (55P03)": undefined,
  }))
    t.equal(patternOf("fails", [[0, "UPDATE posts", { failure }]]), name, failure);
});

function fixOf(fate: ExploredPair["fate"], calls: Parameters<typeof forcedOrder>[1]) {
  const { result } = exploredRun([{ operations, fate, race: forcedOrder(operations, calls) }]);
  const [diff] = trialFindings(result.checks).map(trialDiff);
  t.equal(diff?.calls.filter(({ isCulprit }) => isCulprit).length, 1);
  return diff?.fix.map(({ label, text }) => `${label}: ${text}`).join("\n");
}

t.test("each finding has one statement to change, and a remedy that fits", async (t) => {
  const paying = crossed("SELECT orders", "POST /charges", "UPDATE orders SET state = ?");
  t.match(fixOf("charges twice", paying), "Statement to change: SELECT orders (in edit)");
  t.match(fixOf("miscounts", paying), /^Likeliest statement: .*\nRemedy: \w/);
  t.match(
    fixOf("fails", [
      [0, "SELECT users", { isEmpty: true }],
      [1, "INSERT users"],
      [0, "INSERT users", { failure: "unique violation (23505)" }],
    ]),
    "INSERT users (in edit)\nRemedy: The unique index has rejected the duplicate.",
  );
});

t.test("a finding has the values of its trial, and the read that showed it", async (t) => {
  const { checks } = exploredRun([{ operations, fate: "loses" }]).result;
  t.match(trialFindings(checks)[0]?.headline, /was missing instead of "text of edit"/);
  t.match(checks[0]?.anomalies[0]?.story?.rows.at(-1), {
    at: "afterwards",
    cells: [{ text: /^POST \/api .* → 200$/ }],
  });
});

t.test("a cell of the matrix has a tick only if all of it was tested", async (t) => {
  const stats = explorationIn(exploredRun([{ operations, fate: "passes" }]).result.checks);
  const statusWith = (...changes: object[]) => {
    const pairs = changes.flatMap(
      (change) => stats?.pairs.map((one) => ({ ...one, ...change })) ?? [],
    );
    return pairMatrix({ pairs, operations: {} }, []).rows[0]?.[1][0]?.status;
  };
  t.equal(statusWith({}, { scenario: "twice" }), "held");
  t.equal(statusWith({}, { scenario: "twice", status: "untested" }), "partial");
  t.equal(statusWith({ isPartial: true }), "partial");
});

t.test("report.md has the details of each of twenty findings", async (t) => {
  const files = wideExploration();
  const markdown = formatRunMarkdown(viewModel(files));
  const sections = markdown.split(/^## /m).filter((one) => one.startsWith("Finding "));

  t.match(markdown, /## Findings\n.*\| 1 \| Extra data .*## Finding 1: /s);
  t.same(
    sections.map((one) => Number(/\d+/.exec(one))),
    Array.from({ length: 20 }, (_, at) => at + 1),
  );
  for (const needed of ["| Observed |", "stale read", "findings.md#", "--only ", ": accepted"])
    t.equal(sections.filter((one) => one.includes(needed)).length, 20, needed);
  t.notMatch(markdown, /\bheld\b/);
});

t.test(
  "the manual has the heading that a report links to and quotes for each pattern",
  async (t) => {
    const manual = readFileSync(new URL(`../../../${remediesFile}`, import.meta.url), "utf8");

    for (const [anchor, { title }] of Object.entries(patterns)) {
      t.equal(title.toLowerCase().replaceAll(" ", "-"), anchor);
      t.ok(manual.includes(`# ${title}\n`), title);
    }
  },
);

t.test("untested pairs are grouped by their cause, and older ones by their reason", async (t) => {
  const linesOf = (...all: object[]) => {
    const pairs = all.map((one) => ({ status: "untested", ...one }));
    return untestedTrials([{ checker: "trials", stats: { pairs } } as never]);
  };
  const failed = (read: string, status: number) => ({ reason: `${read}: ${status}`, cause: read });

  t.same(linesOf(failed("/:a", 500), failed("/:a", 503), failed("/:b", 500)), [
    "2 of 3 pairs and faults, because /:a: 500",
    "1 of 3 pairs and faults, because /:b: 500",
  ]);
  t.same(linesOf({ reason: "star failed: 500" }, { reason: "star failed: 503" }), [
    "2 of 2 pairs and faults, because star failed: 500",
  ]);
});
