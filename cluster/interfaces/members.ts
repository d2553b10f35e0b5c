import type { ContainerPlan, MemberPlan } from "./container.ts";
import type { NodeName } from "./node-env.ts";

type Done = (error: Error | null) => void;

/** A node that joins or leaves, and the other nodes that are outside the cluster meanwhile. */
export type Move = { readonly node: NodeName; readonly outside: readonly NodeName[] };

/** The shell could not execute a command, so its failure is not the system's refusal. */
export class BrokenCommand extends Error {}

/** What a driver can do for the membership changes of a system file. Commands run on the member `on`. */
export type MemberControl = {
  /** Undefined if the node's role has no `join` and `leave`. */
  planOf(node: NodeName): MemberPlan | undefined;
  run(command: "join" | "leave", move: Move, on: NodeName, done: Done): void;
  /** The nodes that the output of `members` names. */
  list(
    move: Move,
    on: NodeName,
    done: (error: Error | null, nodes: readonly NodeName[]) => void,
  ): void;
  /** While this is allowed, the node's exits are not reported. */
  allowExit(node: NodeName, isAllowed: boolean): void;
  /** Erases the data of a stopped node, which starts with its `joinCommand` from now on. */
  renew(move: Move, done: Done): void;
};

export function hasMemberCommands(plan: ContainerPlan | null | undefined): boolean {
  return [plan, ...Object.values(plan?.ofRole ?? {})].some((one) => one?.membership);
}
