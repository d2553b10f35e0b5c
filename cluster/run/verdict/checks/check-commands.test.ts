import t from "tap";
import { describeCommand } from "./check-commands.ts";

t.test("an output that is too long to quote is counted", async (t) => {
  const printed = (output: string) =>
    describeCommand({ name: "once", place: "", node: "db", expect: "", output });
  const rows = Array.from({ length: 26 }, (_, at) => `v${at}`).join("\n");

  t.equal(printed("v1\nv2"), 'db printed "v1", "v2" (expected nothing)');
  t.match(printed(rows), /^db printed 26 lines: "v0", .* "v5", … \(expected nothing\)$/);
  t.match(printed(`${rows}…`), /^db printed at least 26 lines: /);
});
