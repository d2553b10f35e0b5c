import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import type { Op } from "porcupine-ts";
import { parseHeader, parseOp } from "porcupine-ts/internal";
import t from "tap";
import { openJournalFile } from "../../../cluster/run/lifecycle/saved/journal-file.ts";
import { createRecorder, nemesisLine, newLine } from "./recorder.ts";

const header = {
  whitewater: 1,
  run: "r1",
  seed: 7,
  subject: "raft-kv",
  model: "versioned-kv",
} as const;

function clockAt(times: readonly number[]) {
  let at = 0;
  return {
    now: () => times[Math.min(at++, times.length - 1)] ?? 0,
    wallMs: () => 0,
    setTimer: () => ({ cancel: () => undefined }),
  };
}

t.test("lines get dense indexes and whole nanoseconds since the run's origin", async (t) => {
  const ops: Op[] = [];
  const recorder = createRecorder({
    clock: clockAt([1500.4, 2500]),
    originNs: 1000,
    journal: { append: (op) => ops.push(op) },
    onFailure: (error) => t.fail(error.message),
  });
  recorder.record({ ...newLine(0, "invoke", "get"), key: "k1", intended: 400 });
  recorder.record(nemesisLine("heal", { id: "kill-1" }));

  t.same(JSON.parse(JSON.stringify(ops)), [
    { index: 0, time: 500, process: 0, type: "invoke", f: "get", key: "k1", intended: 400 },
    {
      index: 1,
      time: 1500,
      process: "nemesis",
      type: "info",
      f: "heal",
      value: { id: "kill-1" },
    },
  ]);
  t.equal(recorder.count(), 2);
});

t.test("after a failure nothing more is written, and the failure is reported once", async (t) => {
  const ops: Op[] = [];
  const failures: Error[] = [];
  const recorder = createRecorder({
    clock: clockAt([0]),
    originNs: 0,
    journal: {
      append: (op) => {
        if (ops.length === 1) throw new Error("no space left");
        ops.push(op);
      },
    },
    onFailure: (error) => failures.push(error),
  });
  for (let line = 0; line < 4; line++) recorder.record(newLine(0, "ok", "get"));

  t.same(
    failures.map(({ message }) => message),
    ["no space left"],
  );
  t.equal(recorder.count(), 1);
});

t.test("the file has its header first, and each line as soon as it is recorded", async (t) => {
  const file = join(t.testdir(), "history.jsonl");
  const journal = openJournalFile(file, header);
  t.same(parseHeader(readFileSync(file, "utf8").trimEnd()), header);

  const op = { index: 0, time: 1, process: 0, type: "invoke", f: "get", key: "k" } as const;
  journal.append(op);
  const [, line = ""] = readFileSync(file, "utf8").split("\n");
  t.same(parseOp(line, 2), op);
  journal.close();
  journal.close();
});

t.test("a history never overwrites another history", async (t) => {
  const file = join(t.testdir({ "history.jsonl": "precious" }), "history.jsonl");

  t.throws(() => openJournalFile(file, header), { name: "ClusterError", code: "E_DISK" });
  t.equal(readFileSync(file, "utf8"), "precious");
});

t.test(
  "a disk that fills up in the middle of a line leaves whole lines and a clear error",
  async (t) => {
    const file = join(t.testdir(), "history.jsonl");
    // A loader could not write its cache under the limit, so bundle the program.
    const { outputFiles } = await build({
      entryPoints: [fileURLToPath(new URL("../testing/write-until-full.ts", import.meta.url))],
      bundle: true,
      platform: "node",
      conditions: ["porcupine-source"],
      write: false,
    });
    // The kernel writes only part of the line that crosses this limit, as it does on a full disk.
    const { stdout, stderr } = spawnSync(
      "sh",
      ["-c", `ulimit -f 8; exec "$0" - "$1"`, process.execPath, file],
      { encoding: "utf8", input: outputFiles[0]?.text },
    );
    t.ok(existsSync(file), stderr);
    const text = readFileSync(file, "utf8");
    const lines = text.trimEnd().split("\n").slice(1);

    t.ok(text.endsWith("\n"));
    t.ok(lines.length > 20);
    t.same(
      lines.map((line, at) => parseOp(line, at + 2).index),
      lines.map((_, at) => at),
    );
    t.match(stdout, /^E_DISK cannot write the history to .*history.jsonl: EFBIG.* saved/);
  },
);
