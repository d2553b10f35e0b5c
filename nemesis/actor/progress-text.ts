import { type Electorate, electorateName, partitionSides } from "porcupine-ts/internal";
import { type Edge, edgeName } from "../../cluster/interfaces/calls.ts";
import type { Effect } from "../effect.ts";
import { traitsOf } from "../known-faults.ts";
import { type FaultLine, idOf, skipCodeOf, type Triggered } from "../verdict/fault-records.ts";

/** The progress message for a nemesis line, or null if the line is not worth showing. `lines` holds the fault's injection. */
export function progressText(line: FaultLine, lines: readonly FaultLine[]): string | null {
  const { f, value } = line;
  if (f === "skip") {
    const previous = lines.at(-2);
    // An entry on edges is skipped once for each of them.
    const isRepeated =
      previous?.f === "skip" &&
      previous.value.fault === value.fault &&
      [previous.value, value].every(({ reason }) => skipCodeOf(reason) === "too-late");
    return isRepeated ? null : oneLine(`skip ${value.fault}: ${value.reason}`);
  }
  if (f === "unwritten") return `${value.during}: the cluster acknowledged no write`;
  if (f === "unready")
    return `${value.nodes.join(", ")} ${value.failsWrites ? "kept failing writes" : "did not become ready again"}`;
  const injected = lines.findLast((one) => one.f === "inject" && one.value.id === idOf(line));
  if (injected?.f !== "inject") return null;
  const { fault, targets = [], detail = {}, effect = {} } = injected.value;
  const { onEdge } = traitsOf(fault);
  const namesEdge = onEdge === "traps" || (onEdge !== undefined && f === "inject");
  const nodes = namesEdge ? edgeName(detail as Edge) : nodesText(targets, effect);
  if (f === "inject") {
    const { caller: _caller, callee: _callee, ...besideEdge } = detail;
    const cause = value.situation ? oneLine(`(${value.situation})`) : causeText(value.trigger);
    return [
      fault,
      nodes,
      leadsText(value.leads),
      ...settings(namesEdge ? besideEdge : detail),
      cause,
    ]
      .filter(Boolean)
      .join(" ");
  }
  if (f === "judge" && value.excluded) return oneLine(`skip ${fault}: ${value.excluded}`);
  if (f === "judge" && value.healed === false) {
    if (traitsOf(fault).cutsPower || value.notReady)
      return `not all of ${nodes} came back after the ${fault}: ${value.evidence}`;
    return `${fault} ${nodes} is still in effect after it was healed: ${value.evidence}`;
  }
  if (f !== "healed") return null;
  if (value.error !== undefined) return `cannot heal ${fault} ${nodes}: ${value.error}`;
  if (effect.damaged !== undefined) return `restart ${nodes}`;
  return `${traitsOf(fault).healVerb ?? `heal ${fault}`} ${nodes}`;
}

function nodesText(targets: readonly string[], { cut = [] }: Effect): string {
  const sides = partitionSides(targets, cut);
  return (sides.length > 0 ? sides : [targets]).map((side) => side.join(", ")).join(" / ");
}

function leadsText(leads: readonly Electorate[] = []): string {
  const [first, ...others] = leads.map(electorateName).filter(Boolean);
  if (first === undefined) return "";
  return oneLine(`(leading ${first}${others.length === 0 ? "" : ` and ${others.length} more`})`);
}

function causeText(trigger: Triggered | undefined): string {
  if (trigger === undefined) return "";
  const { delayMs, node, kind, event } = trigger;
  return oneLine(
    `(${Math.round(delayMs)} ms after ${kind ?? event}${node === null ? "" : ` on ${node}`})`,
  );
}

/** `shape=halves`, `n1.offsetMs=-80`. */
function settings(value: unknown, path: readonly string[] = []): string[] {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return [`${path.join(".")}=${value}`];
  }
  return Object.entries(value).flatMap(([key, part]) => settings(part, [...path, key]));
}

/** A trigger's pattern may contain anything. */
function oneLine(text: string): string {
  return text.replace(/\p{Cc}/gu, " ");
}
