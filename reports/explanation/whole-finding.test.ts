import type { Anomaly, Totals } from "porcupine-ts";
import t from "tap";
import { formatRunMarkdown } from "../exports/markdown-reports.ts";
import { renderReport } from "../html/render-run.ts";
import type { CheckerResult } from "../result.ts";
import { check, pieces, second } from "../testing/sentence-pieces.ts";
import { syntheticRun } from "../testing/synthetic-run.ts";
import { viewModel } from "../view-model.ts";
import { findOrders } from "./orders/find-orders.ts";
import { sentenceFor } from "./run-sentence.ts";

const stale: Anomaly = { kind: "stale-read", key: "k3", operation: 2, related: [0] };
const example = sentenceFor(pieces).slice(0, -1);

function sentence(...totals: Totals[]): string {
  const checks = totals.map((one) => ({ ...check(stale), stats: { totals: one } }));
  return sentenceFor({ ...pieces, checks });
}

const keys = (count: number, isExact = true) => ({ count, isExact });

t.test("the number of lost writes comes before the example", async (t) => {
  const lostWrites = { count: 1271, keys: 8, isExact: true };
  const expected = `${example.replace(":", " (1,271 acknowledged writes lost on 8 keys):")}.`;
  t.equal(sentence({ keys: keys(8), lostWrites }), expected);
  t.equal(
    sentence(
      { keys: keys(2), lostWrites: { ...lostWrites, count: 3 } },
      { keys: keys(8), lostWrites },
    ),
    expected,
    "two checks that count the same writes are not added up",
  );
  t.equal(
    sentence({ keys: keys(3), lostWrites: { count: 1, keys: 1, isExact: false } }),
    `${example.replace(":", " (at least 1 acknowledged write lost):")}; anomalies were found on 3 keys.`,
  );
});

t.test("other anomalies are counted by key", async (t) => {
  t.equal(sentence({ keys: keys(1) }), `${example}.`);
  t.equal(
    sentence({ keys: keys(5, false) }),
    `${example}; anomalies were found on at least 5 keys.`,
  );
});

const exits: CheckerResult = {
  ...check(stale),
  checker: "exits",
  anomalies: ["n3", "n3", "n1"].map((node, position) => ({
    kind: "gave-up",
    related: [],
    nodes: [node],
    time: (13 + position) * second,
    observed: `${node} ended by itself: <panic ${position}>`,
  })),
};

t.test("the summary names every node that crashed", async (t) => {
  t.equal(
    sentenceFor({ ...pieces, checks: [check(stale), exits] }),
    `${example}; n3 crashed at 13.00 s, n1 crashed at 15.00 s.`,
  );
  t.match(
    sentenceFor({ ...pieces, faults: [], checks: [exits] }),
    /^Node crash: at 13\.00 s, n3 ended by itself: <panic 0>; n1 crashed at 15\.00 s\.$/,
  );
});

t.test("the summary counts the crashes of a node", async (t) => {
  const detail = { kind: "exit", reason: "panic", isCorrupt: false, count: 2 } as const;
  const repeated = { ...exits, anomalies: exits.anomalies.map((one) => ({ ...one, detail })) };
  t.match(
    sentenceFor({ ...pieces, faults: [], checks: [repeated] }),
    "; n3 crashed 4 times, first at 13.00 s, n1 crashed 2 times, first at 15.00 s.",
  );
});

t.test("the summary names what the other checks found", async (t) => {
  const anomalies = ["two-leaders", "backward-term", "backward-term"].map(
    (name): Anomaly => ({ kind: "custom", class: name, related: [] }),
  );
  const terms = { ...check(stale), checker: "terms", anomalies };
  t.equal(
    sentenceFor({ ...pieces, checks: [terms, check(stale), check(stale)] }),
    `${example}; also found: two leaders in one term, term went back.`,
  );
});

t.test("the report lists every key with an anomaly, and has their linearizations", async (t) => {
  const run = syntheticRun({ verdict: "invalid", operations: 5000 });
  const names = ["<b>", ...run.table.words(run.table.key)];
  const totals = { keys: { ...keys(names.length), names } };
  const checks = run.result.checks.map((one) => ({ ...one, stats: { ...one.stats, totals } }));
  const files = { ...run, result: { ...run.result, checks } };
  const view = viewModel(files);

  const [header = ""] = /<header.*<\/header>/s.exec(await renderReport(files, view)) ?? [];
  t.equal(header.match(/<a href="#key=/g)?.length, names.length);
  t.notMatch(header, "<b>");
  t.match(formatRunMarkdown(view), "Keys with anomalies: ");
  t.equal(findOrders(files.result, files.table)?.length, names.length - 1);
});

t.test("many other anomalies do not hide a crash", async (t) => {
  const run = syntheticRun({ verdict: "invalid", operations: 200 });
  const many = run.result.checks.map((one) => ({
    ...one,
    anomalies: one.anomalies.flatMap((anomaly) =>
      Array.from({ length: 25 }, () => ({ ...anomaly })),
    ),
  }));
  const files = { ...run, result: { ...run.result, checks: [...many, exits] } };
  const view = viewModel(files);
  const [header] = /<header.*<\/header>/s.exec(await renderReport(files, view)) ?? [];
  t.match(header, "<b>n3 crashed at 13.00 s:</b> &lt;panic 0&gt;");
  t.match(header, "<b>n1 crashed at 15.00 s:</b> &lt;panic 2&gt;");
  t.equal(view.focuses[1]?.class, "gave-up");
  t.match(formatRunMarkdown(view), "Node crash");
});
