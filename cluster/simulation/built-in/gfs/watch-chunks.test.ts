import t from "tap";
import { ChunkWatch } from "./watch-chunks.ts";

/** The master lists chunk 1 in its rounds from time 10 to 29. One of the three replicas is dropped at `droppedAt`. */
function verdictOf(droppedAt: number): string {
  const watch = new ChunkWatch();
  for (const node of ["n1", "n2", "n3"])
    watch.observe(node, { kind: "chunk", id: 1, version: 1 }, 1);
  for (let time = 2; time < 40; time++) {
    if (time >= 10 && time < 30) watch.observe("n1", { kind: "round", chunks: [1] }, time);
    if (time === droppedAt) watch.observe("n2", { kind: "dropped", id: 1 }, time);
  }
  return watch.judge([]).verdict;
}

t.test("a replica that is dropped after the last round may belong to a deleted file", async (t) => {
  t.equal(verdictOf(35), "valid");
  t.equal(verdictOf(5), "invalid");
});

t.test("only a backlog of repairs excuses a missing replica", async (t) => {
  /** Chunk 0 keeps two replicas. At time `at`, `node` stores version 2 of `count` chunks, starting at `fromId`. */
  const verdictAfter = (count: number, node: string, fromId = 1, at = 29) => {
    const watch = new ChunkWatch();
    const chunks = Array.from({ length: count + 1 }, (_, id) => id);
    for (const id of chunks)
      for (const holder of ["n1", "n2"])
        watch.observe(holder, { kind: "chunk", id, version: 1 }, 1);
    for (let time = 10; time < 30; time++) watch.observe("n1", { kind: "round", chunks }, time);
    for (let id = fromId; id < fromId + count; id++)
      watch.observe(node, { kind: "chunk", id, version: 2 }, at);
    return watch.judge([]).verdict;
  };

  t.equal(verdictAfter(10, "n3"), "valid");
  t.equal(verdictAfter(9, "n3"), "invalid");
  t.equal(verdictAfter(10, "n1"), "valid", "a repair may keep the same nodes");
  t.equal(verdictAfter(10, "n3", 1, 11), "invalid", "the master stopped long ago");
  t.equal(verdictAfter(10, "n3", 100), "invalid", "new chunks");
});

t.test("a repair may wait behind chunks that the master has yet to place", async (t) => {
  const watch = new ChunkWatch();
  const chunks = Array.from({ length: 21 }, (_, id) => id);
  watch.observe("n1", { kind: "chunk", id: 0, version: 1 }, 1);
  for (const id of chunks.slice(1)) {
    watch.observe("n1", { kind: "round", chunks }, 10 * id);
    watch.observe("n1", { kind: "chunk", id, version: 1 }, 10 * id + 1);
  }

  t.match(watch.judge([]), { verdict: /^valid/, summary: /re-replication was not checked/ });
});

t.test("the system is not blamed if bit flips leave it no replica to copy", async (t) => {
  /** The replicas of chunk 1 get a bit flip in these rounds, and are never repaired. */
  const resultAfter = (flips: number[], chunks = [1]) => {
    const watch = new ChunkWatch();
    for (const node of ["n0", "n1", "n2"])
      watch.observe(node, { kind: "chunk", id: 1, version: 1 }, 1);
    if (chunks.includes(2)) watch.observe("n1", { kind: "chunk", id: 2, version: 1 }, 1);
    for (let round = 0; round < 60; round++) {
      // Other faults can delay a round for any time.
      const time = round * 10e9;
      watch.observe("n1", { kind: "round", chunks }, time);
      if (round === 30) watch.observe("n0", { kind: "holds", chunks: [[1, 1, false]] }, time);
      for (const [at, due] of flips.entries())
        if (due === round) watch.observe(`n${at}`, { kind: "flipped", id: 1 }, time);
    }
    return watch.judge([]);
  };

  t.match(resultAfter([1, 1, 2]), { verdict: "unknown", summary: /every replica of chunk 1/ });
  t.equal(resultAfter([1, 1]).verdict, "invalid", "one replica was left");
  t.equal(resultAfter([1, 30, 30]).verdict, "invalid", "there was time for a repair");
  t.match(resultAfter([1, 1, 2], [1, 2]), { verdict: "invalid", summary: /chunk 2/ });
  t.match(resultAfter([1, 1, 2], []), { verdict: "invalid", summary: /deleted file/ });
});

t.test("repaired bit flips do not excuse a later loss", async (t) => {
  const watch = new ChunkWatch();
  for (const version of [1, 2, 3]) {
    watch.observe("n1", { kind: "flipped", id: 1 }, version);
    watch.observe("n1", { kind: "chunk", id: 1, version }, version);
  }
  watch.observe("n1", { kind: "dropped", id: 1 }, 5);
  for (let time = 10; time < 30; time++) watch.observe("n1", { kind: "round", chunks: [1] }, time);

  t.equal(watch.judge([]).verdict, "invalid");
});
