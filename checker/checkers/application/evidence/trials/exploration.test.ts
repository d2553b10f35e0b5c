import t from "tap";
import type { Op } from "../../../../history/history.ts";
import { Exploration } from "./exploration.ts";

t.test("an id that equals a constant in one control identifies no item", async (t) => {
  const exploration = new Exploration("settled");
  const push = (f: string, value: object) =>
    exploration.push({ process: "nemesis", f, value } as Op);
  const pairOf = (name: string) => ({ name, kind: "retry", operations: [name, name] }) as const;
  const reads = { avatars: { body: [{ key: "24" }, { key: "48" }] } };
  push("exploration", { pairs: [pairOf("a"), pairOf("b")], ignore: [] });
  for (const id of [24, 25, 47, 48, 49]) {
    const calls = [{ slot: 0, outcome: "ok" }];
    push("trial", {
      id,
      pair: id < 47 ? "a" : "b",
      isControl: id !== 48,
      calls,
      ids: { comment: `${id}` },
    });
    push("snapshot", { trial: id, isSettled: true, reads });
  }

  t.same(
    exploration.compare(pairOf("b")).passed.map(({ id }) => id),
    [48],
  );
});
