import t from "tap";
import { exitLine } from "./exit-line.ts";

const linesOf = (...exits: object[]) =>
  exits.flatMap((exit, at) => exitLine(exit as never, exits.slice(0, at) as never) ?? []);

t.test("a crash loop does not flood the progress, or hide other exits", async (t) => {
  const crash = { node: "n1", reason: "status 1" };
  t.strictSame(linesOf(...Array(100).fill(crash), { ...crash, node: "n2" }).slice(1), [
    "n1 exited: status 1",
    "n1 exited: status 1 (further repeats are not shown)",
    "n2 exited: status 1",
  ]);
});

t.test("an unreachable engine is reported once", async (t) => {
  const lost = ["n1", "n2"].map((node) => ({ node, reason: "no engine", isOutOfReach: true }));
  t.strictSame(linesOf(...lost), ["n1: no engine"]);
});
