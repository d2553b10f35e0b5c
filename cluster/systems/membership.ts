// The keys for the `membership` fault. Spares are the last nodes of a cluster or role, which start outside the cluster.
import { type Diagnostic, unexpected } from "../../workloads/src/yaml/diagnostic.ts";
import type { MemberPlan, NodePlace } from "../interfaces/container.ts";
import type { NodeName } from "../interfaces/node-env.ts";
import { nodeNames } from "../interfaces/topology.ts";
import { splitWords } from "../interfaces/utilities/split-words.ts";
import { countOf, roleFiles } from "./roles/role-files.ts";
import type { SystemConfig } from "./system-config.ts";

/** The key that each key needs. `joinCommand` erases a node's data, so it needs `members`, because an exit code is no proof. */
const companions = {
  spares: "join",
  join: "leave",
  leave: "join",
  members: "join",
  joinCommand: "members",
} as const;

/** The roles, or the whole file if it has none. */
function partsOf(written: SystemConfig) {
  if (written.roles !== undefined) return roleFiles(written);
  const pathOf = (path: Diagnostic["path"]) => path;
  return [{ nodes: nodeNames(countOf(written.nodes)), own: written, merged: written, pathOf }];
}

export function sparesOf(written: SystemConfig): NodeName[] {
  return partsOf(written).flatMap(({ nodes, own }) => (own.spares ? nodes.slice(-own.spares) : []));
}

export function* checkMembership(written: SystemConfig): Generator<Diagnostic> {
  for (const { nodes, own, merged, pathOf } of partsOf(written)) {
    for (const [name, needed] of Object.entries(companions)) {
      if (merged[name as keyof typeof companions] && merged[needed] === undefined)
        yield { path: pathOf([name]), message: `${name}: also needs \`${needed}\``, at: "key" };
    }
    if (!own.spares) continue;
    const path = pathOf(["spares"]);
    const most = nodes.length - Math.max(1, Number(own.needs) || 0);
    if (merged.local !== undefined)
      yield unexpected(path, "0, because `local` clusters have no spares", own.spares);
    else if (own.spares > most)
      yield unexpected(path, `at most ${most}, because \`nodes\` includes the spares`, own.spares);
  }
}

/** `compile` returns the command under a key of the file. */
export function convertMembership(
  { join, leave, members, joinCommand }: SystemConfig,
  compile: (key: string, source: string) => MemberPlan["join"],
): MemberPlan | undefined {
  if (join === undefined || leave === undefined) return undefined;
  const start = joinCommand && compile("joinCommand", joinCommand).script;
  return {
    join: compile("join", join),
    leave: compile("leave", leave),
    ...(members && { members: compile("members", members) }),
    ...(start && {
      joinCommand: (place: NodePlace) =>
        joinCommand.includes("\n") ? { script: start(place) } : splitWords(start(place)),
    }),
  };
}
