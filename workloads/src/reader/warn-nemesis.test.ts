import t from "tap";
import { loadRegistries } from "../../../cluster/simulation/registry/registry.ts";
import { loadWorkload } from "./load-workload.ts";

const registries = await loadRegistries();
const small = `name: small
system: raft-kv
duration: 10s
operations: [{ f: get }]
check: [{ checker: linearizable, model: versioned-kv }]
`;

/** A step of a script that begins at 2 s. */
function kill(id: string): string {
  return `{ at: 2s, action: inject, id: ${id}, fault: kill, instance: { targets: [n1] } }`;
}

t.test(
  "a valid but probably unintended setting gets a warning with its position and consequence",
  async (t) => {
    const cases = [
      {
        nemesis: "{ faults: [{ fault: pause, every: 2s, for: 3s }] }",
        says: "w.yaml:6:44: every: expected more than the fault's duration \\(3s\\), got 2s. Each fault .* recovery is never tested",
      },
      {
        nemesis:
          "{ faults: [{ fault: kill, every: 2s, for: 1s }, { fault: pause, every: 2s, for: 1s }] }",
        says: "w.yaml:6:20: faults: without overlap, .* recovery is never tested",
      },
      {
        nemesis: `{ script: [${kill("a").replace("kill", "partition")}] }`,
        says: "w.yaml:6:.*: a has no effect: effect.cut lists no links",
      },
      {
        nemesis: `{ script: [${kill("a")}, ${kill("b").replace("2s", "12s")}] }`,
        says: "1 of 2 faults start after the end of the run \\(10s\\) and will not be injected",
      },
      {
        nemesis: `{ script: [${kill("a")}, ${kill("b")}] }`.replaceAll("kill", "reset"),
        says: "b starts while a is active",
      },
      {
        nemesis: `{ script: [${kill("a1")}, { at: 4s, action: heal, id: a2 }] }`,
        says: "this heal has no effect: no step injects a2; did you mean a1",
      },
      {
        nemesis: `{ quiet: { first: 3s }, script: [${kill("a")}] }`,
        says: "w.yaml:6:19: quiet has no effect",
      },
    ];
    for (const { nemesis, says } of cases) {
      const warnings: string[] = [];
      const text = `${small}nemesis: ${nemesis}\n`;
      loadWorkload({ file: "w.yaml", text, registries, onWarning: (one) => warnings.push(one) });
      t.match(warnings.join("\n"), new RegExp(`^warning: .*${says}`));
    }
  },
);
