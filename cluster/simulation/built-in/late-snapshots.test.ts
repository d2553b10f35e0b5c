import t from "tap";
import type { Json } from "../../interfaces/node-env.ts";
import { createRng, type Rng } from "../../interfaces/utilities/rng.ts";
import { Decisions } from "./two-phase-commit/decisions.ts";
import { coordinatorRules, siteRules } from "./two-phase-commit/rules.ts";
import { SiteMachine } from "./two-phase-commit/site-machine.ts";
import { treeRules } from "./znodes/rules.ts";
import { Tree } from "./znodes/tree.ts";

const ignore = () => undefined;
const keys = ["a", "b", 'c\n"', "d", "e"];

const machines = {
  "a site": {
    create: () => new SiteMachine("A", siteRules, ignore),
    draw(rng: Rng, at: number): Json {
      const id = 3e9 + Math.floor(at / 3) + rng.int(0, 4);
      const type = rng.pick(["prepare", "prepare", "commit", "abort"]);
      const step = () => [rng.pick(["r", "w", "append"]), rng.pick(keys), at];
      return type === "prepare" ? { type, id, steps: [step(), step()] } : { type, id };
    },
  },
  decisions: {
    create: () => new Decisions(coordinatorRules, ignore),
    draw: (rng: Rng, at: number): Json => ({ id: at, sites: ["A"], forget: [at - rng.int(1, 3)] }),
  },
  "a tree": {
    create: () => new Tree(treeRules, { onChange: ignore, onResult: ignore, onRestore: ignore }),
    draw(rng: Rng, at: number, machine: unknown): Json {
      const writes = ["create", "create-ephemeral", "create-sequential", "set", "delete"];
      const f = rng.pick(["open", "expire", ...writes]);
      const session = rng.pick(["unknown", ...(machine as Tree).sessions.keys()]);
      return { f, key: rng.pick(keys), value: at, session, xid: at, term: 3 };
    },
  },
};

for (const [name, { create, draw }] of Object.entries(machines)) {
  t.test(`${name}: a snapshot that is read late has the state from its creation`, async (t) => {
    const rng = createRng(1);
    const machine = create();
    let restored = create();
    const late: (() => string)[] = [];
    const atOnce: string[] = [];
    const differences: number[] = [];
    for (let at = 1; at <= 1000; at++) {
      const command = draw(rng, at, machine);
      const replies = [machine, restored].map((one) => JSON.stringify(one.apply(command)));
      const text = restored.snapshot()();
      if (replies[0] !== replies[1]) differences.push(at);
      late.push(machine.snapshot());
      atOnce.push(text);
      restored = create();
      restored.restore(text);
    }

    t.same(differences, [], "who is restored after each command replies the same");
    t.equal(
      late.findIndex((read, at) => read() !== atOnce[at]),
      -1,
    );
    t.ok(new Set(atOnce).size > 300, "many commands changed something");
  });
}
