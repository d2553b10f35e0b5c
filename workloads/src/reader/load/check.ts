import { isReadOnly } from "porcupine-ts/internal";
import { groupRoles } from "../../groups-and-phases.ts";
import { type Diagnostic, type Path, problemAt, unexpected } from "../../yaml/diagnostic.ts";
import { listIn, type Mapping, mappingIn } from "../../yaml/yaml-source.ts";
import { checkTrigger } from "../trigger.ts";
import { phaseDurationMs, phasesDurationMs } from "./convert.ts";

/** Checks the `groups` and `phases` of an unvalidated workload. `nodes` is undefined if their number is invalid. */
export function* checkGroupsAndPhases(
  written: unknown,
  nodes: readonly string[] | undefined,
): Generator<Diagnostic> {
  const workload = mappingIn(written);
  const [groups = [], phases = []] = ["groups", "phases"].map((list) =>
    listIn(workload[list]).map(mappingIn),
  );
  yield* checkNames(groups, "groups");
  yield* checkNames(phases, "phases");
  if (groups.length > 0) {
    yield* replacedBy(workload, ["clients", "clientsMax", "rate"], "set it in each group instead");
  }
  if (phases.length > 0) yield* replacedBy(workload, ["duration"], "set it in each phase instead");
  if (groups.length + phases.length > 0) {
    const advice = "remove it, because groups and phases set their own";
    yield* replacedBy(workload, ["fitRate"], `${advice} rates`);
    yield* replacedBy(workload, ["patientClients", "heldLocks", "readers"], `${advice} clients`);
  }
  if (Number(phasesDurationMs(workload)) > 24 * 3_600_000)
    yield problemAt(["phases"], "expected at most 24h in total");
  for (const [at, group] of groups.entries()) {
    yield* checkGroup(group, ["groups", at], nodes);
    yield* checkGroupOperations(group, ["groups", at], workload, phases);
  }
  for (const [at, phase] of phases.entries())
    yield* checkPhase(phase, ["phases", at], workload, groups);
  yield* checkUnused(workload, [], phases);
  for (const [at, group] of groups.entries()) {
    yield* checkUnused(
      group,
      ["groups", at],
      phases.filter((phase) => listIn(phase["groups"] ?? [group["name"]]).includes(group["name"])),
    );
  }
  for (const [at, { phase, groups }] of listIn(workload["check"]).map(mappingIn).entries()) {
    if (typeof phase === "string")
      yield* checkReference(phase, ["check", at, "phase"], workload, "phases");
    for (const [place, name] of listIn(groups).entries())
      yield* checkReference(name, ["check", at, "groups", place], workload, "groups");
  }
}

function namesOf(entries: readonly Mapping[]): string[] {
  return entries.map(({ name }) => String(name));
}

function* checkNames(entries: readonly Mapping[], list: string): Generator<Diagnostic> {
  const names = namesOf(entries);
  for (const [at, { name }] of entries.entries()) {
    if (typeof name !== "string" || names.indexOf(name) === at) continue;
    yield unexpected([list, at, "name"], `a name that no other entry of ${list} has`, name);
  }
}

function* replacedBy(
  owner: Mapping,
  keys: readonly string[],
  advice: string,
): Generator<Diagnostic> {
  for (const key of keys.filter((name) => name in owner)) yield problemAt([key], advice);
}

export function* checkClientsMax(owner: Mapping, path: Path): Generator<Diagnostic> {
  const { clients = 1, clientsMax } = owner;
  if (typeof clients === "number" && typeof clientsMax === "number" && clientsMax < clients)
    yield unexpected([...path, "clientsMax"], `at least clients (${clients})`, clientsMax);
}

function* checkGroup(
  group: Mapping,
  path: Path,
  nodes: readonly string[] | undefined,
): Generator<Diagnostic> {
  const { node } = group;
  yield* checkClientsMax(group, path);
  if (typeof node !== "string") return;
  if ("route" in group) {
    yield {
      path: [...path, "route"],
      message: "route: remove it, because node pins the group",
      at: "key",
    };
  }
  if (nodes === undefined) return;
  const known = [...nodes, ...(nodes.length > 1 ? groupRoles : ["leader"])];
  if (!known.includes(node))
    yield unexpected([...path, "node"], `one of ${known.join(", ")}`, node, known);
}

function runsIn(phase: Mapping, { name }: Mapping): boolean {
  const isListed = !Array.isArray(phase["groups"]) || phase["groups"].includes(name);
  return isListed && !isPaused(phase);
}

function isPaused({ rate }: Mapping): boolean {
  return rate === "0/s" || rate === "0/s..0/s";
}

function* checkGroupOperations(
  group: Mapping,
  path: Path,
  workload: Mapping,
  phases: readonly Mapping[],
): Generator<Diagnostic> {
  const own = phases.filter((phase) => runsIn(phase, group));
  const label = `group ${group["name"] ?? "without a name"}`;
  if (phases.length > 0 && own.length === 0) {
    yield { path, message: `${label} runs in no phase; add it to the groups of a phase` };
  } else if (!("operations" in group || "operations" in workload)) {
    if (own.length > 0 && own.every((phase) => "operations" in phase)) return;
    yield noOperations(label, path);
  }
}

function noOperations(label: string, path: Path): Diagnostic {
  return { path, message: `${label} has no operations; add operations to it or to the workload` };
}

function* checkUnused(
  owner: Mapping,
  path: Path,
  phases: readonly Mapping[],
): Generator<Diagnostic> {
  if (!("operations" in owner) || phases.length === 0) return;
  if (!phases.every((phase) => "operations" in phase)) return;
  const message = "operations: these never run, because every phase has its own";
  yield { path: [...path, "operations"], message, at: "key" };
}

function* checkPhase(
  phase: Mapping,
  path: Path,
  workload: Mapping,
  groups: readonly Mapping[],
): Generator<Diagnostic> {
  const { duration, until } = phase;
  const label = `phase ${phase["name"] ?? "without a name"}`;
  if (duration === undefined && until === undefined) {
    yield { path, message: `${label} cannot end; add duration or until` };
  } else if (/^0/.test(String(duration)) && phaseDurationMs(phase) === 0) {
    yield unexpected([...path, "duration"], "more than 0s", duration);
  }
  if (duration === undefined && until !== undefined && String(phase["rate"]).includes("..")) {
    yield { path: [...path, "rate"], message: "rate: a ramp needs a duration" };
  }
  yield* checkTrigger(until, [...path, "until"]);
  for (const [at, name] of listIn(phase["groups"]).entries())
    yield* checkReference(name, [...path, "groups", at], workload, "groups");
  const lists = (groups.length > 0 ? groups : [workload])
    .filter((group) => runsIn(phase, group))
    .map((group) => phase["operations"] ?? group["operations"] ?? workload["operations"]);
  if (lists.includes(undefined)) {
    // A group without operations is reported at the group.
    if (groups.length === 0) yield noOperations(label, path);
  } else if ("writes" in mappingIn(until) && lists.flatMap(listIn).every(isRead)) {
    yield {
      path: [...path, "until"],
      message: `${label} cannot end, because no client writes in it`,
    };
  }
}

function isRead(operation: unknown): boolean {
  const { f, shape, then } = mappingIn(operation);
  const isOwnRead = f === "txn" ? shape === "read" : isReadOnly({ f: String(f) });
  return isOwnRead && listIn(then).every(isRead);
}

/** Checks a value that must name an entry of the workload's `list`. */
function checkReference(name: unknown, path: Path, workload: Mapping, list: string): Diagnostic[] {
  const names = namesOf(listIn(workload[list]).map(mappingIn));
  if (names.includes(String(name))) return [];
  const none = `nothing, because the workload has no ${list}`;
  return [unexpected(path, names.length > 0 ? `one of ${names.join(", ")}` : none, name, names)];
}
