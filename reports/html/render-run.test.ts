import t from "tap";
import { formatRunMarkdown } from "../exports/markdown-reports.ts";
import { type Attempts, attemptsKey } from "../operations/request-attempts.ts";
import { wideExploration } from "../testing/explored-run.ts";
import { hostileRun, hostileText } from "../testing/hostile-run.ts";
import { syntheticRun } from "../testing/synthetic-run.ts";
import { viewModel } from "../view-model.ts";
import { formatMoment } from "../wording/describe.ts";
import { bundlePage, ofMany } from "./bundle-page.ts";
import { plainPage } from "./plain-page.ts";
import { renderReport } from "./render-run.ts";

t.test("the page refers to no external resources", async (t) => {
  const html = await renderReport(syntheticRun({ verdict: "invalid", operations: 200 }));
  const references = [...html.matchAll(/\s(?:src|href)="([^"]*)"/g)].map((match) => match[1]);
  t.same(references, ["data:,"]);
  t.notMatch(html, /@import|url\((?!#)/);
});

t.test("a page has no path of this machine", async (t) => {
  t.notOk((await renderReport(wideExploration())).includes("file://"));
});

t.test("a page does not bundle the checker, so its scripts are small", async (t) => {
  const kilobytes = async (entry?: typeof ofMany) => (await bundlePage(entry)).script.length / 1000;
  t.ok((await kilobytes()) < 280);
  t.ok((await kilobytes(ofMany)) < 120);
});

t.test("the verdict and the summary are in the static markup", async (t) => {
  const files = syntheticRun({ verdict: "valid", operations: 200 });
  const html = await renderReport(files);
  t.ok(html.includes(`<h1>${files.result.sentence}</h1>`));
});

t.test("the first clause of an anomaly is the headline, and the rest follows below", async (t) => {
  const files = syntheticRun({ verdict: "invalid", operations: 200 });
  const sentence = "n2 and n4 both led <4>; n4 did; n2 did.";
  const html = await renderReport({ ...files, result: { ...files.result, sentence } });
  const rest = '<p class="rest">n4 did; n2 did.</p>';
  t.ok(html.includes(`<h1>n2 and n4 both led &lt;4&gt;</h1>\n${rest}`));

  const inBrackets = "it holds v1 twice (places 3, 5; 2 others too); n2 was paused.";
  const other = await renderReport({
    ...files,
    result: { ...files.result, sentence: inBrackets },
  });
  t.match(other, "<h1>it holds v1 twice (places 3, 5; 2 others too)</h1>");
});

t.test("nothing from a history or a log can end the data or become markup", async (t) => {
  const html = await renderReport(hostileRun());
  t.notOk(html.includes(hostileText), "never as it was");
  const block =
    /<script type="application\/json" id="data">([\s\S]*?)<\/script>/.exec(html)?.[1] ?? "";
  t.notMatch(block, /[<\u2028\u2029]/);
  t.match(JSON.parse(block), { result: { sentence: hostileText } });
  t.equal(html.match(/<script/g)?.length, 6, "the data, its parts and the page's own script");
});

t.test("the title and the headline escape bidi controls and line breaks in a key", async (t) => {
  const files = syntheticRun({ verdict: "invalid", operations: 200 });
  const view = viewModel(files);
  const [first] = view.focuses;
  if (first === undefined) throw new Error("expected an anomaly");
  const sentence = "client 1 read k\u202e3\n";
  const turned = { ...files, result: { ...files.result, sentence } };
  const html = await renderReport(turned, { ...view, focuses: [{ ...first, key: "k\u202e3\n" }] });
  t.match(/<title>.*<\/title>/.exec(html)?.[0], "k\\u202e3\\n");
  t.match(/<h1>.*<\/h1>/.exec(html)?.[0], "k\\u202e3\\n");
});

t.test("the no-script page and the Markdown report show the page's finding", async (t) => {
  const files = syntheticRun({ verdict: "invalid", operations: 2000 });
  const culprit = viewModel(files).focuses[0]?.operations.find(({ part }) => part === "culprit");
  if (culprit === undefined) throw new Error("expected an anomaly");
  const { process, call } = culprit;
  const copy = { to: "n2", sent: call, back: call + 1e6, answer: "421 <b>", outcome: "refused" };
  const other = { ...copy, to: "n4", answer: "200", outcome: "done" };
  const copies = new Map([[attemptsKey(process, culprit.return ?? 0), [copy, other]]]) as Attempts;
  const view = viewModel({ ...files, copies });
  const [focus] = view.focuses;
  if (!focus?.rule || !focus.comparison) throw new Error("expected a rule and a comparison");
  const fault = view.bands.find(({ id }) => id === focus.fault);

  const markdown = formatRunMarkdown(view);
  const page = plainPage(view);

  const at = formatMoment(call, 3);
  const said = [
    ...[focus.title, focus.meaning, focus.rule.because, files.result.repeat, `${fault?.label}`],
    ...focus.comparison.observed.pieces.map(({ text }) => text),
    ...focus.operations.flatMap(({ part, label }) => (part === "context" ? [] : [label])),
    ...[`sent 2 times: `, `${at} n2: 421 `, `${at} n4: 200`],
  ];
  const read = (text: string) => text.replaceAll(/<[^>]+>/g, "").replaceAll("&#39;", "'");
  for (const words of said) {
    t.ok(markdown.replaceAll("\\", "").includes(words), `report.md: ${words}`);
    t.ok(read(page).includes(words), `without scripts: ${words}`);
  }
  t.match(page, "421 &lt;b&gt;");
});

t.test("clients are always called clients, even in the checks' text", async (t) => {
  const files = syntheticRun({ verdict: "invalid", operations: 200 });
  const [check] = files.result.checks;
  if (check === undefined) throw new Error("expected a check");
  const checks = [{ ...check, summary: "no order explains op 7: process 189: get" }];
  const result = { ...files.result, checks };
  const view = viewModel({ ...files, result });
  for (const page of [plainPage(view), formatRunMarkdown({ ...view, result })]) {
    t.match(page, "client 189: get");
    t.notMatch(page, /process \d/);
  }
});
