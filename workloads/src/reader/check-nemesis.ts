import { leaderNames, selectors } from "../../../cluster/interfaces/selector-words.ts";
import { withServices } from "../../../cluster/interfaces/topology.ts";
import { defaultVersion } from "../../../cluster/interfaces/versions.ts";
import type { Fault } from "../../../nemesis/fault.ts";
import { traitsOf } from "../../../nemesis/known-faults.ts";
import { nodeKeysOf, roles } from "../../../nemesis/targets/roles.ts";
import { type Diagnostic, type Path, unexpected } from "../yaml/diagnostic.ts";
import type { Schema } from "../yaml/schema.ts";
import { findSchemaProblems } from "../yaml/schema-problems.ts";
import { durationIn, durationRangeIn, parseDurationRange } from "../yaml/units.ts";
import { isMapping, listIn, type Mapping, mappingIn } from "../yaml/yaml-source.ts";
import { checkScheduleLimits } from "./check-limits.ts";
import { checkScript } from "./check-script.ts";
import { checkSequential } from "./check-sequential.ts";
import { checkSteps, refuseEventNode } from "./check-steps.ts";
import { checkServices, checkSubsets } from "./check-subset.ts";
import type { NemesisContext } from "./nemesis-context.ts";
import { stepSchema } from "./nemesis-schema.ts";
import { checkEventKinds, checkTrigger } from "./trigger.ts";

/** The script roles (names for nodes, such as `new-leader`) that an entry's own fault can use. It comes before any failover. */
const rolesAtStart = ["leader", "follower", "other-follower"];

/** Checks the nemesis rules that a schema cannot express. Takes the unvalidated value, as `checkWorkload` does. */
export function* checkNemesis(written: unknown, context: NemesisContext): Generator<Diagnostic> {
  if (!isMapping(written)) return;
  const { faults, script, quiet } = written;
  if ((faults === undefined) === (script === undefined)) {
    const got = faults === undefined ? "neither" : "both";
    yield { path: [], message: `expected faults or script, got ${got}` };
  }
  const { first, last } = mappingIn(quiet);
  const quietMs = (durationIn(first) ?? 0) + (durationIn(last) ?? 0);
  if (context.durationMs !== undefined && quietMs >= context.durationMs) {
    const got = `${quietMs} ms of ${context.durationMs} ms`;
    const message = `quiet: expected first plus last to be shorter than the duration, got ${got}`;
    yield { path: ["quiet"], message };
  }
  for (const [at, fault] of listIn(faults).entries()) {
    const { at: time, script: own } = mappingIn(fault);
    if (Number(durationIn(time)) >= Number(context.durationMs))
      yield unexpected(["faults", at, "at"], "a time before the end of the load", time);
    const followsOthers = time !== undefined || (written["sequential"] && written["overlap"]);
    const others = own !== undefined ? rolesAtStart : followsOthers ? ["old-leader"] : [];
    for (const one of checkEntryScript(mappingIn(fault), context))
      yield { ...one, path: ["faults", at, ...one.path] };
    yield* checkFault(mappingIn(fault), ["faults", at], context, others);
    yield* checkWhen(mappingIn(fault), ["faults", at]);
    yield* checkEventKinds(mappingIn(fault)["when"], ["faults", at, "when"], context.events);
  }
  yield* checkSequential(written);
  yield* checkScheduleLimits(written, context.durationMs);
  const steps = listIn(script).map(mappingIn);
  const { nodes } = context;
  const late = steps.findIndex(({ at }) => at !== undefined);
  if (late === -1) {
    yield* checkSteps(steps);
    for (const [at, step] of steps.entries()) {
      yield* checkFault(step, ["script", at], context, roles);
      yield* checkEventKinds(step["until"], ["script", at, "until"], context.events);
    }
  } else if (context.isPhase === true) {
    const message = "at: the steps of a phase cannot have fixed times; use after";
    yield { path: ["script", late, "at"], message, at: "key" };
  } else if (steps.some(({ at }) => at === undefined)) {
    const message = "at: must be set in every step of a script, or in none";
    yield { path: ["script", late, "at"], message };
  } else if (nodes !== undefined) {
    yield* checkScript(listIn(script), { ...context, nodes });
    for (const [at, { fault, instance }] of steps.entries()) {
      if (!traitsOf(fault).switchesVersion) continue;
      const detail = mappingIn(mappingIn(instance)["detail"]);
      yield* checkVersion(detail, ["script", at, "instance", "detail"], context.versions);
    }
  }
  if (written["end"] !== undefined && (script === undefined || (late === -1 && steps.length > 0))) {
    yield { path: ["end"], message: "end: needs a script whose steps have at", at: "key" };
  }
  if (written["every"] !== undefined && (script === undefined || late !== -1)) {
    const message =
      "every: applies only to a script whose steps have no at; to repeat an entry of faults, set every in that entry";
    yield { path: ["every"], message };
  }
}

function* checkWhen(fault: Mapping, path: Path): Generator<Diagnostic> {
  yield* checkTrigger(fault["when"], [...path, "when"]);
  if (fault["when"] !== undefined) return;
  const why = "needs a trigger, such as when: new leader";
  yield* refuseEventNode(fault, path, why);
  if (fault["after"] !== undefined)
    yield { path: [...path, "after"], message: `after: ${why}`, at: "key" };
}

/** A search has hundreds of steps, and a new schema is slow to look up. */
const stepSchemas = new WeakMap<Fault, Schema>();

function schemaOfStep(fault: Fault): Schema {
  return stepSchemas.getOrInsertComputed(fault, () => stepSchema([fault]));
}

/** The script of an entry must end, so it waits only for events that have a time limit. */
function* checkEntryScript(entry: Mapping, context: NemesisContext): Generator<Diagnostic> {
  const steps = listIn(entry["script"]).map(mappingIn);
  const faults = [...context.faults.values()];
  let hasLog = false;
  for (const [at, step] of steps.entries()) {
    const { fault, until } = step;
    const path = ["script", at];
    const own = faults.filter(({ name }) => name === fault);
    if (fault !== undefined && own.length === 0) {
      const names = faults.map(({ name }) => name);
      yield unexpected([...path, "fault"], "a built-in fault", fault, names);
      continue;
    }
    const problems = findSchemaProblems(step, schemaOfStep((own[0] ?? faults[0]) as Fault));
    yield* problems.map((one) => ({ ...one, path: [...path, ...one.path] }));
    const isLog = "log" in mappingIn(until);
    const isKnown = until === "new leader" || until === "ready" || "writes" in mappingIn(until);
    if (until !== undefined && !isKnown && !isLog)
      yield unexpected(
        [...path, "until"],
        "new leader, ready, writes or log in the script of an entry",
        until,
      );
    hasLog ||= isLog;
    if (!hasLog)
      yield* refuseEventNode(step, path, "needs an earlier step that waits for a log line");
    yield* checkFault(step, path, context, roles);
  }
  yield* checkSteps(steps, entry);
}

/** `others`: the names that the fault may use in addition to nodes and selectors. */
function* checkFault(
  fault: Mapping,
  path: Path,
  { nodes, orders = [], steps, versions, topology }: NemesisContext,
  others: readonly string[] = [],
): Generator<Diagnostic> {
  for (const [key, value] of Object.entries(fault)) {
    if (typeof value !== "string" || !value.includes("..") || key === "call") continue;
    const { from, to } = parseDurationRange(value);
    if (from > to) {
      yield unexpected([...path, key], "a range with the smaller value first", value);
    }
  }
  const { every } = fault;
  const traits = traitsOf(fault["fault"]);
  if (durationRangeIn(every)?.from === 0)
    yield unexpected([...path, "every"], "more than 0s", every);
  if (!traits.onlyRestarts && durationRangeIn(fault["for"])?.to === 0) {
    yield unexpected([...path, "for"], "more than 0s", fault["for"]);
  }
  const mistake = traits.checkEntry?.(fault);
  if (mistake) yield { ...mistake, path: [...path, ...mistake.path] };
  if (traits.runsCommand && orders.length > 0) {
    yield* checkNodes(fault["order"], [...path, "order"], orders, orders);
  }
  if (steps !== undefined) yield* checkNodes(fault["step"], [...path, "step"], steps, steps);
  if (traits.onEdge) yield* checkEdge(fault, path, topology);
  if (traits.switchesVersion) yield* checkVersion(fault, path, versions);
  const named: Mapping = traits.hasOwnTo ? { nodes: fault["nodes"] } : fault;
  if (nodes === undefined) return;
  const services = Object.keys((topology?.application && topology.roles) ?? {});
  const places = traits.onClientTraffic ? withServices(nodes, topology) : nodes;
  const names = [...new Set([...services, ...places])];
  const known = [...new Set([...selectors, ...others, ...names])];
  for (const key of nodeKeysOf(fault["fault"])) {
    yield* checkSubsets(named[key], [...path, key], topology);
    for (const { peers } of [named[key]].flat(2).map(mappingIn))
      yield* checkNodes(peers, [...path, key], nodes, [
        "leader",
        "event-node",
        ...others,
        ...nodes,
      ]);
    const refused = [...checkServices(named[key], [...path, key], topology)];
    yield* refused;
    if (refused.length > 0 || named[key] === "each" || named[key] === "event-node") continue;
    // A list is a random choice, so `each` in it would not visit every node. Groups are not a choice.
    const extra = key === "groups" ? ["event-node", "each"] : ["event-node"];
    const given = [named[key]].flat(2);
    const used = extra.filter((role) => given.includes(role));
    const inSets = [...names, ...others, ...used];
    yield* checkNodes(named[key], [...path, key], inSets, [...known, ...used]);
  }
}

/** A system that is not an application does not support the fault at all, which is reported when the run is planned. */
function* checkEdge(
  fault: Mapping,
  path: Path,
  topology: NemesisContext["topology"],
): Generator<Diagnostic> {
  const { roles = {}, application } = topology ?? {};
  if (application === undefined) return;
  const services = Object.keys(roles).filter((name) => !application.excluded.includes(name));
  for (const key of ["caller", "callee"])
    yield* checkNodes(fault[key], [...path, key], services, services);
  const { standIns = [] } = application;
  if (
    traitsOf(fault["fault"]).onStandIn &&
    !standIns.includes(String(fault["callee"] ?? standIns[0]))
  )
    yield {
      path,
      message: `${fault["fault"]} needs a callee that the system file lists under \`standIns\``,
    };
}

/** A system without versions does not support the fault at all, which is reported when the run is planned. */
function* checkVersion(
  { to }: Mapping,
  path: Path,
  versions: NemesisContext["versions"],
): Generator<Diagnostic> {
  if (versions === undefined) return;
  if (to !== undefined) yield* checkNodes(to, [...path, "to"], versions, versions);
  else if (!versions.includes(defaultVersion))
    yield { path, message: `missing key to: expected one of ${versions.join(", ")}` };
}

/**
 * Checks a selector, a node's name, a list to choose from, or a fixed set of names inside such a list. Also checks the names
 * of admin commands and protocol steps.
 */
function* checkNodes(
  value: unknown,
  path: Path,
  names: readonly string[],
  known: readonly string[],
): Generator<Diagnostic> {
  for (const [at, entry] of listIn(value).entries()) {
    yield* checkNodes(entry, [...path, at], names, Array.isArray(entry) ? names : known);
  }
  if (typeof value !== "string") return;
  // In a fixed set, `leader` is a script's role, which has no aliases.
  const isAlias = known !== names && leaderNames.includes(value) && known.includes("leader");
  const name = isAlias ? "leader" : value;
  if (!known.includes(name)) yield unexpected(path, `one of ${known.join(", ")}`, value, known);
}
