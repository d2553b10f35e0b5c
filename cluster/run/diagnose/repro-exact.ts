import { createReadStream, existsSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";

/** How the history of a repeat differs from the stored one. Null if they are identical. */
export async function historyDifference(stored: string, repeat: string): Promise<string | null> {
  if (!existsSync(join(stored, "history.jsonl"))) return "the stored run has no history.jsonl";
  const [one, other] = [linesOf(stored), linesOf(repeat)];
  try {
    for (let line = 1; ; line++) {
      const [was, is] = [await one.next(), await other.next()];
      // The header has the run's id, which depends on the version of Whitewater.
      if (line > 1 && was.value !== is.value) return `the histories differ from line ${line}`;
      if (was.done && is.done) return null;
    }
  } finally {
    await Promise.all([one.return(), other.return()]);
  }
}

async function* linesOf(runDir: string): AsyncGenerator<string, void> {
  const input = createReadStream(join(runDir, "history.jsonl"));
  try {
    for await (const line of createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY })) {
      // The wording of a fault's evidence changes between versions.
      yield line.includes('"process":"nemesis"')
        ? line.replace(/"evidence":"(?:[^"\\]|\\.)*"/g, "")
        : line;
    }
  } finally {
    input.destroy();
  }
}
