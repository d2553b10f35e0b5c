import t from "tap";
import { stringify } from "yaml";
import { faultKinds } from "../../nemesis/plan/fault-kinds.ts";
import {
  type ConsistencyLevel,
  type ModelEntry,
  models,
} from "../../workloads/src/models/models.ts";
import { loadWorkload, type Overrides } from "../../workloads/src/reader/load-workload.ts";
import type { Workload } from "../../workloads/src/workload.ts";
import { modelOf } from "../../workloads/src/workload-model.ts";
import type { ContainerPlan } from "../interfaces/container.ts";
import type { System } from "../interfaces/system.ts";
import { oneGroup } from "../interfaces/topology.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import {
  defaultFaults,
  defaultSchedules,
  defaultWorkload,
  unpromisedFaults,
} from "./default-workload.ts";
import type { SystemFile } from "./system-file.ts";
import { systemFromFile } from "./system-from-file.ts";
import { parseTimeouts } from "./timeouts.ts";

const registries = await loadRegistries();
/** Nothing is booted. */
const deployment = { kind: "containers" } as ContainerPlan;

t.test("every model and guarantee has a valid workload with its own checks", async (t) => {
  for (const [model, { operations, promises }] of Object.entries<ModelEntry>(models)) {
    for (const [promise, checks] of Object.entries(promises)) {
      if (typeof checks === "string") continue;
      const checkOptions = model === "semaphore" ? { permits: 2 } : {};
      const system = {
        name: "Own 2.4",
        summary: "",
        nodesDefault: 3,
        model,
        consistency: promise as ConsistencyLevel,
        survives: null,
        deployment,
        topology: oneGroup,
        models: [model],
        timeouts: parseTimeouts(),
        checks: [],
        checkOptions,
        customOperations: new Map(),
        client: {
          kind: "program",
          command: "",
          folder: ".",
          operations: Object.keys(operations),
          isShared: false,
        },
        text: "",
        variables: new Map(),
        parts: [],
      } as Partial<SystemFile> as SystemFile;
      const systems = new Map<string, System>([[system.name, systemFromFile(system)]]);
      const text = stringify(defaultWorkload(system));
      const workload = loadWorkload({
        file: "own.yaml",
        text,
        registries: { ...registries, systems },
      });

      t.equal(modelOf(workload), model);
      const due = checks.map((one) => ({ ...one, options: { ...one.options, ...checkOptions } }));
      t.same(workload.check.slice(0, checks.length), due, `${model}, ${promise}`);
      t.equal(
        workload.after.readEveryKey,
        !["mutex", "predicate", "semaphore"].includes(model),
        `what ${model} lost shows at the end`,
      );
    }
  }
});

function workloadOf(changes: Partial<SystemFile>, overrides: Overrides = {}): Workload {
  const client = {
    kind: "program",
    command: "",
    folder: ".",
    operations: ["append", "read"],
    isShared: false,
  };
  const system = {
    name: "own",
    summary: "",
    model: "append-list",
    consistency: "linearizable",
    client,
    models: ["append-list"],
    timeouts: parseTimeouts(),
    checks: [],
    customOperations: new Map(),
    hasFailover: true,
    nodesDefault: 3,
    survives: null,
    deployment,
    topology: oneGroup,
    ...changes,
    text: "",
    variables: new Map(),
    parts: [],
  } as Partial<SystemFile> as SystemFile;
  const systems = new Map<string, System>([[system.name, systemFromFile(system)]]);
  return loadWorkload({
    file: "own.yaml",
    text: stringify(defaultWorkload(system)),
    overrides,
    registries: { ...registries, systems },
  });
}

const kindsOf = (changes: Partial<SystemFile>): string[] =>
  faultKinds(workloadOf(changes).nemesis).sort();

t.test("the schedule has each kind of fault, but no link faults for a single node", async (t) => {
  t.same(kindsOf({}), [...defaultFaults, "clog"].sort());
  t.same(kindsOf({ nodesDefault: 1 }), ["kill", "lose-messages", "pause"]);
});

t.test("the load ends with the default schedule, and lasts a minute under another", async (t) => {
  t.equal(workloadOf({}).endsWithSchedule, true);
  t.match(workloadOf({}, { duration: "1s" }), { durationMs: 1000, endsWithSchedule: undefined });
  t.match(workloadOf({}, { nemesis: "none" }), { durationMs: 60_000, endsWithSchedule: undefined });
});

t.test("the timeouts of the system file reach the workload", async (t) => {
  const timeouts = parseTimeouts({ operation: "7s", recovery: "2m", failover: "45s" });
  const { timeoutMs, check, nemesis } = workloadOf({ timeouts });

  t.equal(timeoutMs, 7000);
  t.same(check.find(({ checker }) => checker === "recovery")?.options, { withinMs: 120_000 });
  t.match(nemesis.faults[0], { until: "failover", forMs: { to: 45_000 } });
});

t.test("faults that a system does not promise to survive are left out, and listed", (t) => {
  const survives = ["kill", "partition"];
  t.same(kindsOf({ survives }), survives);
  t.same(
    [...survives, ...unpromisedFaults({ survives })].sort(),
    [...defaultFaults].sort(),
    "each is one or the other",
  );
  t.same(unpromisedFaults({ survives: null }), []);
  t.end();
});

t.test("the default run has a late power loss only if `survives` lists it", async (t) => {
  const survives = ["kill", "power-loss"];
  const last = (changes: Partial<SystemFile>) =>
    workloadOf(changes)
      .nemesis.faults.filter(({ until }) => until !== "write")
      .at(-2);
  const on = (nodes: string) => ({ fault: "power-loss", parameters: { nodes, survives: "none" } });

  t.match(last({ survives, allowsRestartAll: true }), on("all"));
  t.match(last({ survives, nodesDefault: 1 }), on("all"));
  t.match(last({ survives, allowsRestartAll: false }), on("leader"));
  t.same(kindsOf({ survives: ["kill", "data-loss"] }), ["kill"]);
});

t.test("campaigns run durability if all nodes may lose power", async (t) => {
  const system = {
    leader: null,
    nodesDefault: 3,
    survives: ["power-loss"],
    allowsRestartAll: true,
  };

  t.same(defaultSchedules(system), ["durability"]);
  t.same(defaultSchedules({ ...system, allowsRestartAll: false }), []);
  t.same(defaultSchedules({ ...system, survives: null }), []);
});

t.test(
  "campaigns run delayed-messages if the leader is known and the system survives pauses",
  (t) => {
    const leader = {} as NonNullable<SystemFile["leader"]>;
    const cases = [
      [{}, ["delayed-messages"]],
      [{ leader: null }, []],
      [{ nodesDefault: 1 }, []],
      [{ survives: ["kill", "partition", "slow-links"] }, []],
      [{ survives: ["pause", "slow-links"] }, ["delayed-messages"]],
    ] as const;
    for (const [changes, schedules] of cases) {
      const system = { leader, nodesDefault: 3, survives: null, ...changes };
      t.same(defaultSchedules(system), schedules, JSON.stringify(changes));
    }
    t.end();
  },
);

t.test("every node of a large cluster gets a client", async (t) => {
  const nodeCounts = [3, 15];
  t.equal(workloadOf({ nodeCounts }).clients, 10);
  t.equal(workloadOf({ nodeCounts, nodesDefault: 15 }).clients, 15);
  t.equal(workloadOf({ nodeCounts }, { nodes: 15 }).clients, 15);
});

t.test("a file with shards gets enough keys for a shard on every node", async (t) => {
  const topology: SystemFile["topology"] = (nodes) => ({ ...oneGroup(nodes), shards: {} });
  t.equal(workloadOf({ nodesDefault: 6, topology }).keys.count, 36);
  t.equal(workloadOf({ nodesDefault: 6 }).keys.count, models["append-list"].load.keys.count);
});

t.test("the default load has short-lived keys, and clients that outlast a fault", async (t) => {
  const loadOf = (model: string, own: object = {}) => {
    const client = { kind: "program", operations: Object.keys(models[model as "kv"].operations) };
    const system = {
      ...{ name: "own", nodesDefault: 3, model, consistency: "linearizable", survives: null },
      ...{ deployment, topology: oneGroup, timeouts: parseTimeouts(), leader: null, client },
      ...{ checks: [], customOperations: new Map(), ...own },
    };
    const { keys, patientClients, heldLocks, nemesis } = defaultWorkload(system as never);
    const losesHolder = stringify(nemesis).includes("lock-holder-loses-its-node");
    return [Object(keys).shortLived, patientClients, heldLocks, losesHolder];
  };
  const service = { checks: [{ checker: "service", options: {} }] };

  t.same(loadOf("register"), ["30%", 3, undefined, false]);
  t.same(loadOf("register", { consistency: "eventual" }), ["10%", 3, undefined, false]);
  t.same(loadOf("register", service), ["30%", undefined, undefined, false]);
  t.same(loadOf("list-append"), ["70%", 3, undefined, false]);
  t.same(loadOf("znodes"), [undefined, 3, undefined, false]);
  t.same(loadOf("queue"), [undefined, 3, undefined, false]);
  t.same(loadOf("mutex"), [undefined, undefined, 3, true]);
});
