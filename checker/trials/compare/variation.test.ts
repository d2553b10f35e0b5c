import t from "tap";
import { phrase, typed } from "../normalize/values.ts";
import { aspectsOf, isUnstable, isVariation } from "./variation.ts";

/** The first two lists are controls. */
function isIgnored(...lists: string[][]): boolean {
  const [expected = [], other = [], observed = []] = lists.map((texts) =>
    texts.flatMap((text) => (text === "null" ? typed("null", text) : phrase(text))),
  );
  const place = { read: "", path: [".body"], expected };
  const aspects = aspectsOf({ ...place, observed: other });
  return isVariation({ ...place, observed }, (aspect) => aspects.includes(aspect));
}

t.test("a varying id hides no other change of its field", async (t) => {
  t.ok(isIgnored(["7"], ["8"], ["9"]));
  t.notOk(isIgnored(["7"], ["8"], ["null"]));
  t.ok(isIgnored(["‹new›-7"], ["‹new›-8"], ["‹new›-9"]));
  t.notOk(isIgnored(["‹new›-7"], ["‹new›-8"], ["‹old›-9"]));
  t.ok(isIgnored(["7 paid", "end"], ["8 paid", "end"], ["9 paid", "end"]));
  t.notOk(isIgnored(["7 paid", "end"], ["8 paid", "end"], ["9 cancelled", "end"]));
});

t.test(
  "a field is unstable if a few values recur, or if only some controls change it",
  async (t) => {
    const unstable = (all: string[], atStart?: string) =>
      all.filter((one) => isUnstable([...one], atStart));

    t.same(unstable(["aab", "abab", "abba", "aaab"]), ["aab", "abab", "abba", "aaab"]);
    t.same(unstable(["ab", "abcd", "aabb", "aabbcc", "abbc"]), [], "tokens and counters");
    t.same(unstable(["ab", "bc"], "a"), ["ab"]);
  },
);
