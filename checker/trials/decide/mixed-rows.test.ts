import t from "tap";
import { judgeFault } from "../testing/judge-fault.ts";

const digits = ["1", "2"];
const triples = digits.flatMap((a) => digits.flatMap((b) => digits.map((c) => a + b + c)));

/** Three lines without a unique value. Each has a digit of `text` in `field`. */
function cart(text: string, field = "quantity") {
  return [
    { lines: [...text].map((digit, at) => ({ id: `ID${at}`, sku: "xyz"[at], [field]: digit })) },
  ];
}

t.test("a list is legal exactly if each item has its own values", async (t) => {
  const misjudged = triples.flatMap((due) =>
    triples.filter((seen) => {
      const isLegal = judgeFault(cart("000"), cart(due), cart(seen), []) === "legal";
      return isLegal !== (seen === due);
    }),
  );
  t.same(misjudged, []);
});

t.test("the items may match any legal state, in any order", async (t) => {
  const reversed = [{ lines: cart("211")[0]?.lines.toReversed() }];
  t.equal(judgeFault(cart("112"), cart("211"), reversed, []), "legal");
  t.equal(judgeFault(cart("211"), cart("112"), reversed, []), "legal");
  t.equal(
    judgeFault(cart("000", "position"), cart("123", "position"), cart("213", "position"), []),
    "unclear-state",
    "a name grants no pass",
  );
});

t.test(
  "a foreign key or a nested field identifies an item, unless the other field is accepted",
  async (t) => {
    for (const keyOf of [
      (at: number) => ({ product_id: at }),
      (at: number) => ({ product: { sku: at } }),
    ]) {
      const [before = {}, after = {}, seen = {}] = [
        [1, 1],
        [5, 1],
        [1, 5],
      ].map((all) =>
        [all.map((quantity, at) => ({ ...keyOf(at), quantity }))].map((lines) => ({ lines })),
      );
      t.match(judgeFault(before, after, seen, []), "unclear-state");
      t.equal(judgeFault(before, after, seen, ["quantity"]), "legal");
    }
  },
);
