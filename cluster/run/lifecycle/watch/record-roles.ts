import type { FaultContext } from "../../../../nemesis/fault.ts";
import { nemesisLine } from "../../../../workloads/src/clients/recorder.ts";
import type { Control } from "../../../interfaces/control.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import type { ClientsAndNemesis } from "../stages/clients-and-nemesis.ts";
import type { Session } from "../stages/run-until-end.ts";
import { confirmTerms } from "./confirm-terms.ts";
import { watchRoles } from "./watch-roles.ts";

const statusTimeoutMs = scaled(500);
/** A node that has lost its term soon learns the current one from its peers. */
const termsEveryMs = 200;

/** Writes each change of a node's role to the history, unless the nodes' traces have the roles. Episodes need them during the run. */
export function recordRoles(
  { request: { system, workload }, env }: Session,
  { nemesis, recorder, leadership }: ClientsAndNemesis,
  control: Pick<Control, "nodes" | "isReady">,
): { stop(): void } {
  const status: FaultContext["status"] = (node, done) =>
    system.status(env, node, statusTimeoutMs, done);
  const { roster } = nemesis;
  const { nodes } = roster ?? control;
  const onProbe = confirmTerms({
    clock: env.clock,
    isReady: control.isReady,
    hasWrittenSince: (node, sinceNs) =>
      leadership.hasWrittenSince(sinceNs, ...nodes.filter((other) => other !== node)),
    onConfirmed: (report) => recorder.record(nemesisLine("term", report)),
  });
  return watchRoles({
    nodes: system.leaderFrom === "traces" && !workload.nemesis.episodes ? [] : nodes,
    clock: env.clock,
    status: roster?.ofMembers(status) ?? status,
    isPaused: () => nemesis.needsQuiet(),
    onChange: (report) => recorder.record(nemesisLine("role", report)),
    ...(system.guarantees.hasDurableTerms && { everyMs: termsEveryMs, onProbe }),
  });
}
