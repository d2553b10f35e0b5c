import t from "tap";
import { loadSystems } from "../../../cluster/simulation/registry/systems.ts";
import { faultKinds } from "../../../nemesis/plan/fault-kinds.ts";
import { formatWorkload } from "../reader/convert-workload.ts";
import { workloadOfSeed } from "../reader/load-workload.ts";
import { load, problemsOf, registries, small } from "../testing/small-workload.ts";
import { modelOf } from "../workload-model.ts";
import { listIn, mappingIn } from "../yaml/yaml-source.ts";
import { drawWorkload } from "./draw-workload.ts";

const systems = await loadSystems();
const searchOf = (subject: string, keys = ""): string =>
  `name: s\nsystem: ${subject}\nsearch: true\n${keys}`;
const seeds = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1);
const distinct = <T>(values: readonly T[]): T[] => [...new Set(values)].sort();

/** A timeout of a few milliseconds is legal, but shorter than a round trip, so it promises no progress. */
const timeouts = ["electionTimeoutMinMs", "electionTimeoutMaxMs"];

for (const system of systems) {
  const { name, search, options, nodeCounts, models } = system;

  t.test(`the search of ${name} reaches everything that it declares`, async (t) => {
    if (search === undefined) return void t.fail("declares a search");
    t.same(Object.keys(search.options).sort(), Object.keys(options).sort(), "every option");
    const fixed = { given: {}, hasOwnSchedule: false };
    const files = seeds(400)
      .map((seed) => mappingIn(drawWorkload({ ...system, search }, fixed, seed)))
      .filter((file) => !search.workloads.includes(String(file["name"])));
    t.ok(files.length > 300 && files.length < 400, "some seeds run a hand-written workload");
    t.same(distinct(files.map((file) => file["nodes"])), nodeCounts);
    t.same(distinct(files.map((file) => file["model"])), Object.keys(models).sort());
    for (const [option, { minimum }] of Object.entries(options)) {
      const values = distinct(files.map((file) => mappingIn(file["options"])[option]));
      t.same(values, distinct(search.options[option] ?? []), option);
      if (!timeouts.includes(option)) t.ok(values.includes(minimum ?? true), `smallest ${option}`);
    }
    const entries = files.flatMap((file) => listIn(mappingIn(file["nemesis"])["faults"]));
    t.same(distinct(entries.map((entry) => mappingIn(entry)["fault"])), distinct(search.faults));
  });

  t.test(`a seed of ${name} gives a workload that can be written and read again`, async (t) => {
    const workload = workloadOfSeed(load(searchOf(name)), 2, registries);
    t.equal(workload.search, undefined);
    t.same(load(formatWorkload(workload, registries)), workload);
  });
}

t.test("a search keeps the keys that its file and the flags set", async (t) => {
  const keys = "model: mutex\noptions: { batchEntriesMax: 7 }";
  const search = load(searchOf("raft-kv", keys), { nodes: 2 });
  const drawn = seeds(6).map((seed) => workloadOfSeed(search, seed, registries));
  const kept = drawn.map((one) => `${one.nodes} ${modelOf(one)} ${one.options["batchEntriesMax"]}`);
  t.same(distinct(kept), ["2 mutex 7"]);
  t.ok(distinct(drawn.map(({ options }) => options["heartbeatMs"])).length > 1);
});

t.test("a built-in schedule gets the cluster and the time that it was written for", async (t) => {
  const search = load(searchOf("raft-kv", "model: mutex"), { nemesis: "partitions" });
  for (const seed of seeds(4))
    t.match(workloadOfSeed(search, seed, registries), { nodes: 5, durationMs: 30_000 });
});

t.test("an ablation removes a type of fault from the schedule of a seed", async (t) => {
  const whole = load(searchOf("raft-kv"));
  const kinds = faultKinds(workloadOfSeed(whole, 1, registries).nemesis);
  const search = whole.search && { search: { ...whole.search, without: kinds.slice(0, 1) } };
  t.same(
    faultKinds(workloadOfSeed({ ...whole, ...search }, 1, registries).nemesis),
    kinds.slice(1),
  );
});

t.test("mistakes in a search are reported at their key", async (t) => {
  const cases = {
    "operations: [{ f: get }]": /^w.yaml:4:1: operations: in a search, set model too/,
    "phases: [{ name: a, duration: 1s }]": /^w.yaml:4:1: phases: cannot be combined with search/,
    "options: { heartbeatMs: 900 }": /^w.yaml:4:1: options: .*no progress with/,
    "nodes: 9": /^w.yaml:4:8: nodes: expected 1 to 7/,
  };
  for (const [keys, problem] of Object.entries(cases))
    t.match(problemsOf(searchOf("raft-kv", keys))[0], problem);
  t.equal(load(`${small}search: false`).search, undefined);
});

t.test("some seeds let the cluster rest, unless the user has fixed the load", async (t) => {
  const resting = (keys: string) => {
    const search = load(searchOf("raft-kv", `model: append-list\n${keys}`));
    return seeds(20)
      .map((seed) => workloadOfSeed(search, seed, registries))
      .find(({ phases }) => phases !== undefined);
  };
  const workload = resting("");
  if (workload?.phases === undefined) return void t.fail("one of 20 seeds rests");
  t.match(workload.phases, [{ name: "writes-1" }, { name: "silence-1" }, { name: "reads-1" }]);
  t.same(
    workload.phases[2]?.operations?.map(({ f }) => f),
    ["read"],
  );
  t.same(
    workload.check.flatMap(({ options }) => options["phase"] ?? options["idle"] ?? []),
    ["reads-1", "reads-2", true],
  );
  t.same(load(formatWorkload(workload, registries)), workload);
  t.equal(resting("duration: 5s"), undefined);
  t.equal(resting("rate: 50/s"), undefined);
});

t.test("some seeds restart a follower while it receives a snapshot", async (t) => {
  const search = load(searchOf("raft-kv", "nodes: 5\noptions: { snapshotEntriesMax: 2 }"));
  const schedules = seeds(20).map((seed) => workloadOfSeed(search, seed, registries).nemesis);
  t.match(JSON.stringify(schedules), '["send installSnapshotReply"]');
});
