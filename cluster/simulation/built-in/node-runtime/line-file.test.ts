import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { openLineFile } from "./line-file.ts";

const filesIn = (folder: string) => ({
  file: join(folder, "messages.jsonl"),
  older: join(folder, "messages.older.jsonl"),
});
const linesOf = (file: string): string[] => readFileSync(file, "utf8").split("\n").slice(0, -1);

t.test("lines are in the file after a flush, and a later start appends to them", async (t) => {
  const files = filesIn(t.testdir());
  for (const start of [1, 2]) {
    const ring = openLineFile(files);
    for (let number = 0; number < 3; number++) ring.add(`${start}.${number}`);
    ring.flush();
  }

  t.same(linesOf(files.file), ["1.0", "1.1", "1.2", "2.0", "2.1", "2.2"]);
});

t.test("lines are written within 200 ms without a flush", async (t) => {
  const files = filesIn(t.testdir());
  const ring = openLineFile(files);
  ring.add("one");
  await new Promise((resolve) => setTimeout(resolve, 200));

  t.same(linesOf(files.file), ["one"]);
});

t.test("keeps the latest lines, in order and in bounded space", async (t) => {
  const files = filesIn(t.testdir());
  const bytesMax = 100_000;
  const ring = openLineFile({ ...files, bytesMax });
  const count = 60_000;
  for (let number = 0; number < count; number++) ring.add(`line ${number}`);
  ring.flush();

  const kept = [...linesOf(files.older), ...linesOf(files.file)];
  const first = count - kept.length;
  t.equal(kept[0], `line ${first}`);
  t.equal(kept.at(-1), `line ${count - 1}`);
  t.ok(kept.every((line, at) => line === `line ${first + at}`));
  const sizes = [files.older, files.file].map((each) => statSync(each).size);
  t.ok(
    sizes.every((size) => size < bytesMax + 70_000),
    `${sizes}`,
  );
  t.ok((sizes[0] ?? 0) >= bytesMax, "one whole file is always behind the one that is written");
});

t.test("messages that cannot be written are dropped without an error", async (t) => {
  const files = filesIn(join(t.testdir(), "no such folder"));
  const ring = openLineFile(files);
  ring.add("line");
  ring.flush();

  t.notOk(existsSync(files.file));
});
