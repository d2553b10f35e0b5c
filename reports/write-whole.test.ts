import { readdirSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { writeWhole } from "./write-whole.ts";

t.test("a failed write leaves no partial file", async (t) => {
  const folder = t.testdir({ "index.html": {} });

  await t.rejects(writeWhole(join(folder, "index.html"), "text"), { code: "EISDIR" });

  t.same(readdirSync(folder), ["index.html"]);
});
