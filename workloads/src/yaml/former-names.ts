// Earlier releases wrote these names into the YAML files of runs and shrunk tests, which must still open. The names are
// replaced as a file is parsed, so no other code knows them.
import { type Document, isAlias, isMap, isScalar, isSeq, type Scalar, type YAMLMap } from "yaml";

/** A place is a path of keys from the top of a file. `*` stands for each key of a mapping, and `[]` for each item of a list. */
type Rename = { readonly former: string; readonly current: string; readonly places: string[] };

const top = [""];
// A workload's `system` can have the keys of a system file.
const systems = ["", "system"];
const schedules = ["", "nemesis", "phases.[]", "phases.[].faults"];
const entries = [...inside(schedules, "faults.[]"), ...inside(schedules, "faults.[].script.[]")];
const steps = [...entries, ...inside(schedules, "script.[]")];
const operations = inside(systems, "operations.*", "journeys.*.[]");
const requests = inside(operations, "", "[]", "requests.[]", "steps.*", "steps.*.[]");

const keys: readonly Rename[] = [
  { former: "subject", current: "system", places: top },
  { former: "subjects", current: "systems", places: top },
  { former: "late-answers", current: "delayed-messages", places: ["expect"] },
  { former: "goneAtMost", current: "maxOutage", places: inside(systems, "check.[]") },
  { former: "atlas", current: "faultLimits", places: schedules },
  { former: "restartAfter", current: "for", places: entries },
  { former: "orders", current: "admin", places: systems },
  { former: "promise", current: "consistency", places: systems },
  { former: "elsewhere", current: "tryNextNode", places: systems },
  { former: "refused", current: "rejected", places: requests },
  { former: "leads", current: "isLeader", places: inside(systems, "leader", "roles.*.leader") },
  {
    former: "fill",
    current: "template",
    places: inside(inside(systems, "", "roles.*", "versions.*"), "files.*"),
  },
];

const values: readonly Rename[] = [
  { former: "order", current: "admin", places: inside(steps, "fault") },
  {
    former: "late-answers",
    current: "delayed-messages",
    places: ["nemesis", "phases.[].faults", "schedules.[]", "exclude.[].schedule"],
  },
];

const heals: Rename = { former: "order", current: "admin", places: inside(steps, "heal") };

/** Changes the document in place. Each node keeps its position, so an error still points to what the file says. */
export function replaceFormerNames(document: Document): void {
  const nodesAt = (places: readonly string[]) => places.flatMap((one) => select(document, one));
  if (isMap(document.contents)) mergeSplitKeys(document.contents);
  for (const { former, current, places } of keys) {
    // With both names, the former one stays, and the schema rejects it.
    for (const mapping of nodesAt(places)
      .filter(isMap)
      .filter((one) => !one.has(current))) {
      const key = mapping.items.find(
        (pair) => isScalar(pair.key) && pair.key.value === former,
      )?.key;
      if (key !== undefined) (key as Scalar).value = current;
    }
  }
  // `heal` names a step by its id, which defaults to the name of its fault.
  const hasOwnId = nodesAt(inside(steps, "id")).some((id) => isScalar(id) && id.value === "order");
  for (const { former, current, places } of hasOwnId ? values : [...values, heals]) {
    for (const scalar of nodesAt(places).filter(isScalar)) {
      if (scalar.value === former) scalar.value = current;
    }
  }
  for (const scalar of nodesAt(["keep.valid"]).filter(isScalar)) {
    if (typeof scalar.value === "string")
      scalar.value = scalar.value.replace(" night", " campaign");
  }
}

/** Three keys were once split in two, so one file can have both names. */
function mergeSplitKeys(file: YAMLMap): void {
  // `subject` had the name of a system, and `system` the path of its file.
  if (/[./]/.test(String(file.get("system")))) file.delete("subject");
  // `subjects` listed the built-in systems, and `systems` the files.
  const [builtIn, files] = [file.get("subjects"), file.get("systems")];
  if (isSeq(builtIn) && isSeq(files)) {
    files.items.unshift(...builtIn.items);
    file.delete("subjects");
  }
  // `consistency` had only isolation levels, and `promise` kept its default next to them.
  if (file.has("consistency") && file.get("promise") === "linearizable") file.delete("promise");
}

function inside(places: readonly string[], ...paths: string[]): string[] {
  return places.flatMap((place) => paths.map((path) => `${place}.${path}`));
}

function select(document: Document, place: string): unknown[] {
  let nodes: unknown[] = [document.contents];
  for (const key of place.split(".").filter(Boolean)) {
    nodes = nodes
      .flatMap((node) => childrenOf(node, key))
      .map((node) => (isAlias(node) ? node.resolve(document) : node));
  }
  return nodes;
}

function childrenOf(node: unknown, key: string): unknown[] {
  if (isSeq(node)) return key === "[]" ? node.items : [];
  if (!isMap(node)) return [];
  return key === "*" ? node.items.map(({ value }) => value) : [node.get(key, true)];
}
