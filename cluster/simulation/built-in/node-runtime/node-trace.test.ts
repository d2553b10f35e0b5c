import { readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { createNodeClock } from "./node-clock.ts";
import { type NodeTrace, openNodeTrace } from "./node-trace.ts";

type Opened = NodeTrace & {
  readonly lines: () => readonly Record<string, unknown>[];
  readonly errors: readonly Error[];
};

function open(t: Test, folder: string, traceFile: string = join(folder, "n1.jsonl")): Opened {
  const errors: Error[] = [];
  const trace = openNodeTrace({
    node: "n1",
    clock: createNodeClock(0),
    traceFile,
    folder,
    onError: (error) => errors.push(error),
  });
  t.teardown(trace.flush);
  const read = (): string[] => readFileSync(traceFile, "utf8").split("\n").slice(0, -1);
  return { ...trace, errors, lines: () => read().map((line) => JSON.parse(line)) };
}

t.test("a line adds the time, node, incarnation and line number to the record", async (t) => {
  const { trace, flush, lines } = open(t, t.testdir());

  trace({ kind: "vote", term: 3 });
  trace({ kind: "commit", index: 7 });
  flush();

  t.match(lines(), [
    { mono: Number, wall: Number, node: "n1", inc: 1, seq: 0, kind: "vote", term: 3 },
    { node: "n1", inc: 1, seq: 1, kind: "commit", index: 7 },
  ]);
});

t.test("everything recorded is in the file when flush returns", async (t) => {
  const { trace, flush, lines } = open(t, t.testdir());

  for (let index = 0; index < 1000; index++) trace({ kind: "append", index });
  flush();

  t.equal(lines().length, 1000);
});

t.test("incarnations are counted in the node's folder, and append to the same file", async (t) => {
  const folder = t.testdir();
  for (let start = 0; start < 3; start++) {
    const { trace, flush } = open(t, folder);
    trace({ kind: "start" });
    flush();
  }

  const { lines } = open(t, folder);
  t.same(
    lines().map((line) => [line["inc"], line["seq"]]),
    [
      [1, 0],
      [2, 0],
      [3, 0],
    ],
  );
});

t.test("a trace ends when the disk is full, and that is reported once", async (t) => {
  const { trace, flush, errors } = open(t, t.testdir(), "/dev/full");

  for (let count = 0; count < 3; count++) {
    trace({ kind: "start" });
    flush();
  }

  t.match(errors, [{ code: "ENOSPC" }]);
  t.equal(errors.length, 1);
});
