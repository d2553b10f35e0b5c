import type { ClientEnv, Json, NodeName, Request } from "../../../interfaces/node-env.ts";
import type { Membership, NodeStatus, StatusProbe } from "../../../interfaces/system.ts";
import { type Fields, fieldsOf } from "../body-fields.ts";

const request: Request = { method: "GET", path: "/status" };

/** Implements `System.status` with `GET /status`. A response that is not a status counts as silence. */
export function probeStatus(
  env: ClientEnv,
  node: NodeName,
  timeoutMs: number,
  done: (probe: StatusProbe) => void,
): void {
  env.requester.request(node, request, timeoutMs, (outcome) => {
    if (outcome.kind === "not-sent") return done({ kind: "refused" });
    if (outcome.kind === "lost" || outcome.status !== 200) return done({ kind: "silent" });
    const status = parseStatus(outcome.body);
    done(status === null ? { kind: "silent" } : { kind: "answers", status });
  });
}

function parseStatus(body: Json): NodeStatus | null {
  const fields = fieldsOf(body);
  const { role, term, leader, commitIndex, lastApplied, wallMs } = fields;
  if (!isRole(role) || (leader !== null && typeof leader !== "string")) return null;
  if (typeof term !== "number" || typeof wallMs !== "number") return null;
  const members = parseMembers(fields);
  return {
    role,
    term,
    leader,
    wallMs,
    // A node that stores no operations has no log position.
    ...(typeof commitIndex === "number" && { commitIndex }),
    ...(typeof lastApplied === "number" && { lastApplied }),
    ...(members !== null && { members }),
  };
}

function isRole(role: unknown): role is NonNullable<NodeStatus["role"]> {
  return role === "leader" || role === "follower" || role === "candidate" || role === "single";
}

/** Returns null for a system with fixed membership. */
function parseMembers({ voters, learners, settled }: Fields): Membership | null {
  if (!areNames(voters) || !areNames(learners)) return null;
  return { voters, learners, isSettled: settled === true };
}

function areNames(value: unknown): value is readonly NodeName[] {
  return Array.isArray(value) && value.every((name) => typeof name === "string");
}
