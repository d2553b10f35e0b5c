import type { FaultTraits } from "../../fault.ts";

// Two traits of `partition`. `checkEntry` rejects combinations of keys that the schema allows. `aimEntry` serves the shrinker:
// it rewrites an entry so that it cuts off the targets of a recorded injection by their `role`, such as `leader`.

type Traits = Required<FaultTraits>;

export const checkEntry: Traits["checkEntry"] = ({ shape, groups, nodes, from }) => {
  if (nodes !== undefined && shape !== "isolate" && shape !== "one-way")
    return { path: ["nodes"], message: "nodes: needs shape: isolate or one-way", at: "key" };
  if (from !== undefined && (nodes === undefined || shape !== "isolate"))
    return { path: ["from"], message: "from: needs nodes and shape: isolate", at: "key" };
  if (shape === undefined && groups === undefined)
    return { path: [], message: "missing key shape (or groups, to name the sides)" };
  if (shape !== undefined && groups !== undefined)
    return { path: ["groups"], message: "expected shape or groups, got both" };
  return null;
};

export const aimEntry: Traits["aimEntry"] = (
  entry,
  role,
  { targets, detail, leader, leads, source },
) => {
  const { shape, ...withGroups } = entry;
  if (shape === "groups") return withGroups;
  const withShape = (name: string) => ({ fault: entry["fault"], shape: name });
  // These shapes would choose any leader.
  if (leads !== undefined && /leader|halves/.test(String(shape)))
    return { ...withShape("isolate"), nodes: role };
  if (shape === "halves" && targets.includes(leader ?? "")) return withShape("leader-in-minority");
  if (shape !== "isolate") return source["nodes"] ? { ...entry, nodes: role } : entry;
  const { others } = detail;
  // Where `leader` may be that of another shard, its peers are named. The new leader loses the old one too.
  if (Array.isArray(others))
    return { ...entry, nodes: role, ...(role !== "leader" && { from: [[...others, ...targets]] }) };
  const { from: _, ...fromAll } = entry;
  return role === "leader" ? withShape("isolate-leader") : { ...fromAll, nodes: role };
};
