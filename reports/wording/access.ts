import type { ClusterAccess } from "../result.ts";

// A run on Kubernetes needs `--context`, `--allow` and `--agent-image`, so the commands that a report prints repeat them.

export const agentWarning =
  "The agent injects kills, pauses, network faults and clock skew, and is root on the Kubernetes nodes.";

/** The flags with which a printed command reaches the same cluster. */
export function accessWords(access: ClusterAccess | undefined): string[] {
  if (access === undefined) return [];
  const { context, allow, agentImage } = access;
  const flags = { "--context": context, "--allow": allow.join(","), "--agent-image": agentImage };
  return Object.entries(flags).flatMap(([flag, value]) => (value ? [flag, value] : []));
}

/** For a command that goes to other people. Their context of the same name could be a production cluster. */
export function sharedAccess(access: ClusterAccess | undefined): ClusterAccess | undefined {
  return access && { context: "YOUR_CONTEXT", allow: access.allow };
}
