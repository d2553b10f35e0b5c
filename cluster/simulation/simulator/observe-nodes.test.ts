import t from "tap";
import type { NodeProgram } from "../../interfaces/program.ts";
import { NodeObserver } from "./observe-nodes.ts";
import { memoryOutput } from "./testing/memory-output.ts";
import { calm } from "./world/background-faults.ts";
import { createWorld } from "./world/world.ts";

/** A program that reports every second that it is alive. */
const program: NodeProgram<null> = {
  rules: null,
  start: ({ clock, trace }) => {
    trace({ kind: "start" });
    const tick = (): void => {
      trace({ kind: "status" });
      clock.setTimer(1000, tick);
    };
    clock.setTimer(1000, tick);
  },
};

t.test("a trace line has its node's wall clock time, even if the clock is skewed", async (t) => {
  const nodes = ["n1", "n2"];
  const output = memoryOutput();
  const observer = new NodeObserver(nodes, output);
  const { onTrace } = observer;
  const shape = { options: {}, seed: 1, background: calm, codecs: false };
  const world = createWorld({ program, rules: null, nodes, ...shape, onTrace });
  observer.begin(world);
  world.runUntil(1.5e9);
  world.control.setClock("n1", { offsetMs: -90_000, rate: 2 }, () => undefined);
  world.runUntil(3.5e9);

  const wallOf = (node: string): number[] =>
    (output.traces.get(node) ?? []).map((line) => JSON.parse(line).wall - 1_700_000_000_000);
  t.same(wallOf("n2"), [0, 1000, 2000, 3000]);
  t.same(wallOf("n1"), [0, 1000, -87_500, -85_500], "90 s behind from 1.5 s on, twice as fast");
});

t.test("a life lasts from a start to the last line before the next, in sweeps too", async (t) => {
  const nodes = ["n1", "n2"];
  const observer = new NodeObserver(nodes);
  const { onTrace } = observer;
  const shape = { options: {}, seed: 1, background: calm, codecs: false };
  const world = createWorld({ program, rules: null, nodes, ...shape, onTrace });
  observer.begin(world);
  world.runUntil(2.5e9);
  world.control.kill("n1", () => undefined);
  world.runUntil(4e9);
  world.control.start("n1", () => undefined);
  world.runUntil(5.5e9);

  t.same(observer.lives["n1"], [
    { from: 0, to: 2e9 },
    { from: 4e9, to: 5e9 },
  ]);
  t.same(observer.lives["n2"], [{ from: 0, to: 5e9 }]);
});

t.test(
  "messages are recorded at both ends, on the world's clock, if traces are kept",
  async (t) => {
    const nodes = ["n1", "n2"];
    const greeting: NodeProgram<unknown> = {
      rules: null,
      start: ({ node, network, clock }) => {
        network.onFrame(() => undefined);
        const greet = (): void =>
          network.send("n2", { type: "hello", term: 1, text: "x".repeat(99) });
        if (node === "n1") clock.setTimer(1000, greet);
      },
    };
    const shape = { nodes, rules: null, options: {}, seed: 1, background: calm, codecs: true };
    for (const isCut of [false, true]) {
      const output = memoryOutput();
      const observer = new NodeObserver(nodes, output);
      const world = createWorld({ ...shape, program: observer.watched(greeting) });
      observer.begin(world);
      if (isCut) world.control.cut([{ from: "n1", to: "n2" }], () => undefined);
      world.runUntil(2e9);

      const linesOf = (node: string): readonly unknown[] =>
        (output.messages.get(node) ?? []).map((line) => JSON.parse(line));
      const told = { id: "1.1", type: "hello", term: 1 };
      t.match(linesOf("n1"), [{ mono: 1e9, kind: "send", peer: "n2", ...told, text: 99 }]);
      const arrival = { kind: "recv", peer: "n1", ...told, text: undefined };
      t.match(linesOf("n2"), isCut ? [] : [arrival]);
      t.equal(linesOf("n2").length, isCut ? 0 : 1);
    }

    const blind = new NodeObserver(nodes);
    t.equal(blind.watched(greeting), greeting, "a sweep pays nothing");
  },
);
