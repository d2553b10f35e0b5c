// Runs in its own process: the limit applies to the growth of the process, which memory that other tests freed would hide.
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { checkFile } from "./check-file.ts";

const rowOf = (row: number) =>
  `${row * 2}\t${row * 2 + 1}\t0\t1\t${row % 9}\t${row + 1}\t0\t0\t0\t0\n`;

t.test("the memory limit holds during reading", async (t) => {
  const file = join(t.testdir({ big: '#{"format":"hist1","model":"reg"}\n' }), "big");
  for (let first = 0; first < 1_000_000; first += 1000) {
    appendFileSync(file, Array.from({ length: 1000 }, (_, at) => rowOf(first + at)).join(""));
  }
  const input = { file, format: "auto", checker: "linearizable", options: {} };

  const { result } = await checkFile({ ...input, timeoutMs: 60_000, memoryBytes: 4 * 2 ** 20 });

  t.match(result, { verdict: "unknown", summary: /limit of 4 MB is too small to read/ });
});
