import t from "tap";
import { loadRegistries } from "../../../cluster/simulation/registry/registry.ts";
import { loadWorkload } from "./load-workload.ts";

const registries = await loadRegistries();
const head = "name: w\nsystem: two-phase-commit\nmodel: list-append\noperations: [{ f: txn }]\n";
const tail = "duration: 30s\ncheck: [{ checker: transactions }]\n";
const load = (nemesis: string) =>
  loadWorkload({ file: "w.yaml", text: `${head}nemesis:\n  ${nemesis}\n${tail}`, registries })
    .nemesis;

const short = "crash: { node: coordinator, at: after-decision }";
const long = "fault: crash, nodes: coordinator, step: after-decision";

t.test("a crash can be written with only its node and step", async (t) => {
  t.same(load(`faults: [{ ${short} }]`), load(`faults: [{ ${long}, for: 3s }]`));
  for (const around of [
    "faults: [{ _, every: 9s, for: 1s }]",
    "script: [{ _, after: 1s }, { heal: crash }]",
  ]) {
    t.same(load(around.replace("_", short)), load(around.replace("_", long)));
  }
});

t.test("a mistake in a short crash is reported at its position", async (t) => {
  for (const [crash, message] of [
    ["{ at: after-decison }", /^w\.yaml:6:27: .*did you mean after-decision\?$/],
    ["{ at: after-vote, nodes: n1 }", /^w\.yaml:6:39: unknown key nodes.*did you mean node\?$/],
    ["{ node: n1 }", /^w\.yaml:6:21: missing key at.*$/],
    ["coordinator", /^w\.yaml:6:21: .*expected a mapping with node and at.*$/],
  ] as const) {
    t.throws(() => load(`faults: [{ crash: ${crash} }]`), { message });
  }
});
