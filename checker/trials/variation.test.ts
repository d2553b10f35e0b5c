import t from "tap";
import { aspectsOf, isVariation } from "./variation.ts";

/** The first two lists are controls. */
function isIgnored(expected: string[], other: string[], observed: string[]): boolean {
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
