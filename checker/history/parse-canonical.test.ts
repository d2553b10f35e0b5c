import t from "tap";
import { canonicalJson } from "../base/json.ts";
import { parseCanonical } from "./parse-canonical.ts";

t.test("canonical JSON parses as with JSON.parse", async (t) => {
  const parts = [
    0,
    7,
    -1,
    1.5,
    1e21,
    2 ** 53 - 1,
    null,
    true,
    "",
    "é,]}:",
    'a"\n',
    [],
    {},
    JSON.parse('{"__proto__":1}'),
  ];
  const texts = parts
    .flatMap((a) => parts.flatMap((b) => [a, [a], [a, b, [b, a]], { a, 1: { b } }]))
    .map(canonicalJson);

  t.same(
    texts.filter((text) => canonicalJson(parseCanonical(text)) !== text),
    [],
  );
});
