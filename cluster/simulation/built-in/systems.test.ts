import { existsSync, readdirSync } from "node:fs";
import { basename } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import t from "tap";
import { createVirtualClock } from "../../../nemesis/testing/virtual-clock.ts";
import type { Outcome } from "../../interfaces/node-env.ts";
import type { Bug, ClientBug, NodeProgram } from "../../interfaces/program.ts";
import type { Client, Completion, Invocation, ProgramSystem } from "../../interfaces/system.ts";
import { clientRules } from "./clients/client-rules.ts";

// Tests the contract of a system for every folder that has a system.ts.

const folder = fileURLToPath(new URL(".", import.meta.url));
const systems: ProgramSystem[] = [];
for (const name of readdirSync(folder)) {
  if (!existsSync(`${folder}/${name}/system.ts`)) continue;
  const module: { system: ProgramSystem } = await import(`./${name}/system.ts`);
  t.equal(module.system.name, name, "a system has its folder's name");
  systems.push(module.system);
}

/** A value that the functions of every model accept. */
const value = { value: "v", version: 0 };

/** Returns every rule in the tables, by its path. */
function leavesOf(rules: unknown, path = ""): Map<string, unknown> {
  if (typeof rules !== "object" || rules === null) return new Map([[path, rules]]);
  const parts = Object.entries(rules).map(([name, part]) => leavesOf(part, `${path}.${name}`));
  return new Map(parts.flatMap((part) => [...part]));
}

function open(system: ProgramSystem, model: string, outcome: Outcome | null) {
  const clock = createVirtualClock();
  const requester = {
    request: (
      _to: string,
      _request: unknown,
      timeoutMs: number,
      done: (outcome: Outcome) => void,
    ) => {
      if (outcome !== null) clock.setTimer(1, () => done(outcome));
      else clock.setTimer(timeoutMs, () => done({ kind: "lost", error: "timeout" }));
    },
  };
  const nodes = Array.from({ length: system.nodesDefault }, (_, at) => `n${at + 1}`);
  const client: Client = system.openClient(model, {
    env: { clock, requester },
    nodes,
    process: 12,
    thread: 2,
    route: "pinned",
    seed: "contract",
    timeoutMs: 500,
  });
  return { clock, client, nodes };
}

for (const system of systems) {
  t.test(`${system.name} matches its subject.ts`, async (t) => {
    t.ok(system.nodeCounts.includes(system.nodesDefault));
    t.ok(Object.keys(system.models).length > 0);
    const module: { program: NodeProgram<unknown> } = await import(
      pathToFileURL(system.deployment.programFile).href
    );
    t.type(module.program.start, "function");
    for (const { id, family, file } of system.bugs) {
      const exported: Record<string, Bug<unknown> & ClientBug<unknown>> = await import(
        pathToFileURL(file).href
      );
      const bug = exported[id];
      if (bug === undefined) throw new RangeError(`${file} exports no ${id}`);
      t.equal(basename(file, ".ts"), family, "a file of bugs has its family's name");
      const plant = bug.plantClient ?? bug.plant;
      t.ok(bug.wrap !== undefined || plant !== undefined, `${id} plants something`);
      const rules = bug.plantClient === undefined ? module.program.rules : clientRules;
      const before = leavesOf(rules);
      const after = leavesOf(plant?.(rules) ?? rules);
      const changed = [...after].filter(([name, rule]) => before.get(name) !== rule);
      t.equal(changed.length, plant === undefined ? 0 : 1, `${id} replaces one rule`);
      t.same([...after.keys()], [...before.keys()], `${id} adds none and removes none`);
      t.same(leavesOf(rules), before, `${id} leaves the correct table alone`);
    }
  });

  t.test(`${system.name}'s clients report unanswered requests truthfully`, async (t) => {
    const refused: Outcome = { kind: "not-sent", error: "ECONNREFUSED" };
    const broken: Outcome = { kind: "response", status: 500, body: null };
    const outcomes: readonly (Outcome | null)[] = [refused, broken, null];
    for (const [model, functions] of Object.entries(system.models)) {
      for (const f of functions) {
        const invocation: Invocation = { f, key: "k", value };
        for (const outcome of outcomes) {
          const { clock, client, nodes } = open(system, model, outcome);
          const completions: Completion[] = [];
          client.invoke(invocation, (completion) => completions.push(completion));
          clock.run();

          const [completion] = completions;
          t.equal(completions.length, 1, `${model} ${f}: one completion`);
          if (outcome === refused) t.equal(completion?.type, "fail", `${f}, nobody listens`);
          else t.not(completion?.type, "ok", `${f}, nobody understands`);
          t.ok(completion?.error, "it says why");
          const isNode = completion?.node === undefined || nodes.includes(completion.node);
          t.ok(isNode && clock.now() <= 501e6);
        }
        const { clock, client } = open(system, model, broken);
        client.invoke(invocation, ({ error }) => {
          if (error !== "not-held") t.fail(`${f} calls back after close`);
        });
        client.close();
        clock.run();
      }
    }
  });

  t.test(`${system.name}'s probe distinguishes refused from silent`, async (t) => {
    const probes: string[] = [];
    const outcomes: readonly Outcome[] = [
      { kind: "not-sent", error: "ECONNREFUSED" },
      { kind: "lost", error: "timeout" },
    ];
    for (const outcome of outcomes) {
      const clock = createVirtualClock();
      const requester = {
        request: (...args: [string, unknown, number, (outcome: Outcome) => void]) =>
          args[3](outcome),
      };
      system.status({ clock, requester }, "n1", 100, ({ kind }) => probes.push(kind));
    }
    t.same(probes, ["refused", "silent"]);
  });
}

t.ok(systems.length >= 2, "the contract was tried");
