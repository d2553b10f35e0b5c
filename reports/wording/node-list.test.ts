import t from "tap";
import { describeNodes } from "./node-list.ts";

const nodes = (digits: string) => [...digits].map((digit) => `n${digit}`);
const cluster = {
  roles: { storage: nodes("123456"), gateway: nodes("7") },
  zones: { a: nodes("14"), b: nodes("25"), c: nodes("367") },
};

t.test("nodes are named by their zone or role", async (t) => {
  const cases = {
    "": "",
    7: "n7 (gateway)",
    14: "zone a",
    1245: "zone a and zone b",
    147: "n1 n4 (storage), n7 (gateway)",
    12345: "5 of 6 storage nodes",
    123456: "all storage nodes",
    1234567: "all nodes",
  };
  for (const [digits, text] of Object.entries(cases))
    t.equal(describeNodes(nodes(digits), cluster), text);
  t.equal(describeNodes(nodes("12345"), {}), "n1 n2 n3 n4 n5");
});
