import t from "tap";
import { splitHeadline } from "./split-headline.ts";

const words = (count: number): string => "word ".repeat(count).trim();

t.test("a headline ends at the last boundary that fits two lines", async (t) => {
  t.same(splitHeadline("No anomalies; all is well.", false), ["No anomalies; all is well.", ""]);
  t.same(splitHeadline("Lost: a (b; c); d.", true), ["Lost: a (b; c)", "d."]);
  t.same(splitHeadline(`Lost: a. B ${words(40)}; c.`, true), ["Lost: a.", `B ${words(40)}; c.`]);
  const json = `it returned {"a": 1, "b": "${words(40)}"}.`;
  t.same(splitHeadline(`Lost (whole run: 3): ${json}`, true), ["Lost (whole run: 3)", json]);
});

t.test("a headline does not end inside the error of a crash", async (t) => {
  const [crash, error] = [
    "Node crash: at 3.00 s, n1 crashed",
    `panic: runtime error: ${words(40)}.`,
  ];
  t.same(splitHeadline(`${crash}: ${error}`, true), [crash, error]);
});

t.test("without a boundary, the text continues below", async (t) => {
  t.same(splitHeadline(words(40), false), [`${words(32)}…`, `…${words(8)}`]);
  t.same(splitHeadline("x".repeat(170), false), [`${"x".repeat(159)}…`, `…${"x".repeat(11)}`]);
  t.same(splitHeadline("失".repeat(100), false), [`${"失".repeat(79)}…`, `…${"失".repeat(21)}`]);
});

t.test("an expression moves below the headline", async (t) => {
  const advice = `Add a part, such as "\${value.item}".`;
  t.same(splitHeadline(`Some are missing. ${advice}`, false), ["Some are missing.", advice]);
});

t.test("a headline does not end inside code", async (t) => {
  const text = "Expected `a; b` to be true; the likely cause is db";
  t.same(splitHeadline(text, true), ["Expected `a; b` to be true", "the likely cause is db"]);
});
