import { join } from "node:path";
import t from "tap";
import { callCliIn } from "../testing/call-cli.ts";
import { followBugReport } from "../testing/follow-bug-report.ts";

t.test("a Maelstrom program fails again as its bug report says", async (t) => {
  const program = `require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: body.type + "_ok", in_reply_to: body.msg_id, echo: "wrong" };
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
});`;
  const folder = t.testdir({ project: { "echo.cjs": program } });
  const words = "maelstrom test -w echo --bin echo.cjs --node-count 1 --time-limit 2 --out run";
  const first = await callCliIn(join(folder, "project"), ...words.split(" "));
  t.equal(first.code, 1, first.stderr);

  t.same((await followBugReport(t, folder)).masked, []);
});
