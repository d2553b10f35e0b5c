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
