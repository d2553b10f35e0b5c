import { leaderNames, selectors } from "../../cluster/interfaces/selector-words.ts";
import { defaultVersion } from "../../cluster/interfaces/versions.ts";
import type { Observation } from "../../nemesis/fault.ts";
import { traitsOf } from "../../nemesis/known-faults.ts";
import { leaderUseOf } from "../../nemesis/plan/leader-use.ts";
import { nodeKeysOf, roles } from "../../nemesis/targets/roles.ts";
import { isSubset } from "../../nemesis/targets/subsets.ts";
import { type Diagnostic, type Path, unexpected } from "../yaml/diagnostic.ts";
import { durationIn, durationRangeIn, parseDurationRange } from "../yaml/units.ts";
import { isMapping, listIn, type Mapping, mappingIn } from "../yaml/yaml-source.ts";
import { checkScheduleLimits } from "./check-limits.ts";
import { checkScript } from "./check-script.ts";
import { checkSteps, refuseEventNode } from "./check-steps.ts";
import { checkServices, checkSubsets } from "./check-subset.ts";
import type { NemesisContext } from "./nemesis-context.ts";
import { checkEventKinds, checkTrigger } from "./trigger.ts";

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
    const { at: time } = mappingIn(fault);
    if (Number(durationIn(time)) >= Number(context.durationMs))
      yield unexpected(["faults", at, "at"], "a time before the end of the load", time);
    const others = time === undefined ? [] : ["old-leader"];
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
      if (fault !== "upgrade") continue;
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

function* checkSequential(written: Mapping): Generator<Diagnostic> {
  const isSequential = written["sequential"] === true;
  for (const key of isSequential ? ["overlap", "swarm", "script"] : []) {
    if ((written[key] ?? false) === false) continue;
    yield { path: [key], message: `${key}: cannot be combined with sequential`, at: "key" };
  }
  for (const [at, fault] of listIn(written["faults"]).map(mappingIn).entries()) {
    const wrong = (key: string, message: string): Diagnostic => ({
      path: ["faults", at, key],
      message: `${key}: ${message}`,
      at: "key",
    });
    if (isSequential && fault["every"] !== undefined) {
      const message = "a sequential schedule runs its faults in order; set duration to repeat them";
      yield wrong("every", message);
    }
    if (isSequential && fault["at"] !== undefined)
      yield wrong("at", "cannot be combined with sequential");
    if (isSequential && fault["when"] !== undefined)
      yield wrong("when", "cannot be combined with sequential; use a script with until");
    if (!isSequential && fault["unless"] !== undefined)
      yield wrong("unless", "needs sequential: true");
    if (fault["until"] === undefined) continue;
    if (!isSequential) yield wrong("until", "needs sequential: true");
    else if (
      !isSubset(fault["nodes"]) &&
      leaderUseOf({ fault: String(fault["fault"]), parameters: fault as Observation }) !== "target"
    ) {
      const message = "only a fault on the leader, such as nodes: leader, can cause a failover";
      yield wrong("until", message);
    }
  }
}

/** `others`: the names that the fault may use in addition to nodes and selectors. */
function* checkFault(
  fault: Mapping,
  path: Path,
  { nodes, orders = [], steps, versions, topology }: NemesisContext,
  others: readonly string[] = [],
): Generator<Diagnostic> {
  for (const [key, value] of Object.entries(fault)) {
    if (typeof value !== "string" || !value.includes("..")) continue;
    const { from, to } = parseDurationRange(value);
    if (from > to) {
      yield unexpected([...path, key], "a range with the smaller value first", value);
    }
  }
  const { every } = fault;
  if (durationRangeIn(every)?.from === 0)
    yield unexpected([...path, "every"], "more than 0s", every);
  if (fault["fault"] !== "kill" && durationRangeIn(fault["for"])?.to === 0) {
    yield unexpected([...path, "for"], "more than 0s", fault["for"]);
  }
  if (fault["fault"] === "partition") yield* checkPartition(fault, path);
  if (fault["fault"] === "order" && orders.length > 0) {
    yield* checkNodes(fault["order"], [...path, "order"], orders, orders);
  }
  if (steps !== undefined) yield* checkNodes(fault["step"], [...path, "step"], steps, steps);
  if (traitsOf(fault["fault"]).onEdge) yield* checkEdge(fault, path, topology);
  if (fault["fault"] === "upgrade") yield* checkVersion(fault, path, versions);
  const named: Mapping = traitsOf(fault["fault"]).hasOwnTo ? { nodes: fault["nodes"] } : fault;
  const { from, to, nodes: some, direction } = named;
  if ((from ?? to) !== undefined && (some ?? direction) !== undefined) {
    yield { path, message: "expected from and to, or nodes and direction, got both" };
  }
  if (nodes === undefined) return;
  const services = Object.keys((topology?.application && topology.roles) ?? {});
  const names = [...new Set([...services, ...nodes])];
  const known = [...new Set([...selectors, ...others, ...names])];
  for (const key of nodeKeysOf(fault["fault"])) {
    yield* checkSubsets(named[key], [...path, key], topology);
    const refused = [...checkServices(named[key], [...path, key], topology)];
    yield* refused;
    if (refused.length > 0 || named[key] === "each" || named[key] === "event-node") continue;
    // A list is a random choice, so `each` in it would not visit every node. Groups are not a choice.
    const extra = key === "groups" ? ["event-node", "each"] : ["event-node"];
    const given = [named[key]].flat(2);
    const used = extra.filter((role) => given.includes(role));
    yield* checkNodes(named[key], [...path, key], [...names, ...used], [...known, ...used]);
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
}

function* checkPartition({ shape, groups, nodes }: Mapping, path: Path): Generator<Diagnostic> {
  if (nodes !== undefined && shape !== "isolate") {
    yield { path: [...path, "nodes"], message: "nodes: needs shape: isolate", at: "key" };
  } else if (shape === undefined && groups === undefined) {
    yield { path, message: "missing key shape (or groups, to name the sides)" };
  } else if (shape !== undefined && groups !== undefined) {
    yield { path: [...path, "groups"], message: "expected shape or groups, got both" };
  }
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
  const name = leaderNames.includes(value) && known.includes("leader") ? "leader" : value;
  if (!known.includes(name)) yield unexpected(path, `one of ${known.join(", ")}`, value, known);
}
