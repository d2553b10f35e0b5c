import t from "tap";
import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import { layOutGraph } from "./graph-layout.ts";

t.test("no edge or service shares a cell, even with cycles and loops", async (t) => {
  const rng = createRng(1);
  for (let length = 2; length <= 15; length++) {
    const names = Array.from({ length }, (_, at) => `s${at}`);
    const edges = ["clients", ...names, ...names].map((caller) => ({
      caller,
      callee: rng.pick(names),
    }));

    const { boxes, routes } = layOutGraph(["clients", ...names], edges);

    const cells = [...boxes.values(), ...routes.flatMap((route) => route.slice(1, -1))];
    t.equal(new Set(cells.map(({ column, row }) => `${column} ${row}`)).size, cells.length);
    const steps = routes.flatMap((route) =>
      route.slice(1).map(({ column }, at) => Math.abs(column - (route[at]?.column ?? 0))),
    );
    t.same([...new Set(steps)], [1], "no edge skips a column");
    t.same(
      [...boxes.keys()].filter((name) => boxes.get(name)?.column === 0),
      ["clients"],
    );
  }
});
