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

/** Invalid script steps, and their expected error messages. */
const scriptMistakes: readonly { steps: string; says: string }[] = [
  {
    steps: "{ at: 2s, action: inject, id: a }",
    says: "missing key fault: .*\n.*missing key instance",
  },
  { steps: kill("a", "[n6]"), says: 'targets\\[0\\]: expected one of n1, .*, got "n6"' },
  { steps: kill("a", "[]"), says: "targets: expected a list of nodes" },
  {
    steps: kill("a", "[n1], nodes: n2"),
    says: "unknown key nodes: expected one of targets, detail",
  },
  { steps: kill("a", "[n1], effect: { dwn: [n1] }"), says: "unknown key dwn: .*did you mean down" },
  {
    steps: kill("a", "[n1], effect: { cut: [{ from: n1, to: n7 }] }"),
    says: "effect.cut\\[0\\].to: expected one of n1",
  },
  {
    steps: kill("a", "[n1], detail: { kind: slw }").replace("kill", "disk"),
    says: 'detail.kind: expected one of slow, full, .*, got "slw"; did you mean slow',
  },
  {
    steps: `${kill("a", "[n1]")}, ${kill("a", "[n2]")}`,
    says: 'id: expected a unique id, got "a"',
  },
  {
    steps: `${kill("a", "[n1]")}, { at: 1s, action: heal, id: a }`,
    says: 'at: expected a time at or after the injection of a \\(2s\\), got "1s"',
  },
  {
    steps: kill("a", "[n1]").replace("2s", "10s"),
    says: "at: expected at least one fault before the end of the run \\(10s\\)",
  },
];

function kill(id: string, targets: string): string {
  return `{ at: 2s, action: inject, id: ${id}, fault: kill, instance: { targets: ${targets} } }`;
}

t.test("a script is validated by the same rules as random faults", async (t) => {
  for (const { steps, says } of scriptMistakes) {
    const text = `${small}nemesis: { script: [${steps}] }\n`;
    const message = new RegExp(`^w.yaml:6:.*${says}`);
    t.throws(() => loadWorkload({ file: "w.yaml", text, registries }), { message });
    const schedules = new Map([["mine.yaml", `script: [${steps}]\n`]]);
    const named = { file: "w.yaml", text: `${small}nemesis: mine.yaml\n` };
    t.throws(() => loadWorkload({ ...named, registries: { ...registries, schedules } }), {
      message: new RegExp(`^mine.yaml:1:.*${says}`),
    });
  }
});
