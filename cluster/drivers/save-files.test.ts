import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { addSecret } from "../interfaces/secrets/secrets.ts";
import { readTail } from "./read-tail.ts";
import { type FileSource, saveFiles } from "./save-files.ts";

t.test("a saved log says in its first line when it is clipped, and hides secrets", async (t) => {
  addSecret("correct-horse");
  const line = `${"x".repeat(999)}\n`;
  const folder = t.testdir({ long: `${line.repeat(9000)}end\n`, short: "uses correct-horse\n" });
  const source = (name: string): [string, FileSource] => [
    name,
    { read: (file, bytesMax) => readTail(join(folder, file === "log" ? name : file), bytesMax) },
  ];
  await saveFiles(folder, new Map([source("long"), source("short")]));

  t.equal(readFileSync(join(folder, "logs/short.log"), "utf8"), "uses ***\n");
  const lines = readFileSync(join(folder, "logs/long.log"), "utf8").split("\n");
  t.equal(lines[0], "[whitewater] This log is clipped: only its last 8 MiB were saved.");
  t.same([lines[1]?.length, lines.at(-2)], [999, "end"]);
});
