import { appendFileSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import t from "tap";
import { blocksOf } from "../../../tools/testing/manual.ts";
import { callCliIn } from "../../testing/call-cli.ts";

t.test("the tutorial finds, shrinks and fixes the lost message", async (t) => {
  const folder = t.testdir();
  const call = (words: string) => callCliIn(folder, ...words.split(" "));
  const codes = [];
  const blocks = blocksOf("cluster/docs/courses/maelstrom.md");
  // The later examples need the reader's own program.
  const end = blocks.findIndex(({ text }) => text.includes("--bin ./"));
  for (const { language, text } of blocks.slice(0, end)) {
    if (language === "js") appendFileSync(join(folder, "broadcast.mjs"), text);
    for (const words of (language === "sh" && text.match(/(?<=^npx whitewater ).*/gm)) || [])
      codes.push((await call(words.replace(/^shrink .*/, "$& --budget 5m"))).code);
  }
  t.same(codes, [0, 0, 1, 1, 0, 0, 0]);
  const { after } = JSON.parse(readFileSync(join(folder, "lost/shrink.json"), "utf8"));
  t.has(after, { faults: 1, nodes: 2 });

  cpSync(join(folder, "lost"), join(folder, "moved"), { recursive: true });
  t.match(
    await call("run moved"),
    { code: 64, stderr: "bin: ./system/program" },
    "without a terminal, a copy is refused",
  );
  t.match(await call("run moved --trust"), { code: 1 }, "a trusted copy runs the old program");
  writeFileSync(join(folder, "all.yaml"), "{ name: all, workloads: [system.yaml], seeds: 1..3 }");
  t.match(await call("campaign all.yaml"), { code: 0 });
});

t.test("an unsupported call leads to real processes", async (t) => {
  const bin = fileURLToPath(
    new URL("../../../simulation/maelstrom/testing/node.mjs", import.meta.url),
  );
  const words = "maelstrom test -w echo --node-count 1 --time-limit 1 --out run file spawns --bin";
  t.match(await callCliIn(t.testdir(), ...words.split(" "), bin), {
    code: 0,
    stderr: /n0 used .*child_process/,
    stdout: /not replayable/,
  });
});
