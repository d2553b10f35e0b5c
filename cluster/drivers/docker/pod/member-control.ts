import assert from "node:assert/strict";
import { type ContainerPlan, type NodePlace, planOf } from "../../../interfaces/container.ts";
import type { BootOptions, Control } from "../../../interfaces/control.ts";
import { containersOf } from "../../../interfaces/deployment.ts";
import {
  BrokenCommand,
  hasMemberCommands,
  type MemberControl,
  type Move,
} from "../../../interfaces/members.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { hideSecrets } from "../../../interfaces/secrets/secrets.ts";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import { commandError, commandWithinMs } from "../../command-end.ts";
import { deliver, finish, memberOf } from "../../real-control.ts";
import { runScript } from "../engine/run-script.ts";
import type { Extension, Started } from "./extension.ts";
import { type NodeContainer, outside } from "./node-container.ts";
import type { Pod } from "./pod.ts";

// A spare is a node that starts outside the cluster, and a `Move` names the node that joins or leaves.

type Containers = ReadonlyMap<NodeName, NodeContainer>;

/** The pods that start with the cluster. A spare among them may exit. */
export function startingPods(boot: BootOptions, pods: readonly Pod[], nodes: Containers): Pod[] {
  const plan = containersOf(boot);
  for (const spare of plan?.spares ?? []) memberOf(nodes, spare).allowExit(outside, true);
  return pods.filter(
    ({ node }) => !plan?.spares?.includes(node) || !planOf(plan, node).membership?.joinCommand,
  );
}

/** The `join` and `leave` commands of a system file. It also takes the spares out of `Control.nodes`. */
export const memberCommands: Extension = {
  capabilities: [],
  isAlsoFor: (boot) => hasMemberCommands(containersOf(boot)),
  extend: (started) => ({
    control(inner) {
      const plan = containersOf(started.boot);
      assert(plan, "only a system file has member commands");
      const nodes = inner.nodes.filter((node) => !plan.spares?.includes(node));
      return { nodes, members: memberControl(plan, inner, started) };
    },
  }),
};

function memberControl(
  plan: ContainerPlan,
  { nodes, wipe }: Control,
  { pods, containers, disks }: Started,
): MemberControl {
  const placeOf = (move: Move) => ({ ...move, nodes, ip: memberOf(pods, move.node).address });

  async function run(name: "join" | "leave" | "members", move: Move, on: NodeName) {
    const command = planOf(plan, move.node).membership?.[name];
    if (command === undefined) throw new RangeError(`${move.node} has no ${name} command`);
    const script = command.script(placeOf(move));
    const end = await runScript(memberOf(pods, on).container, script, {
      withinMs: commandWithinMs,
    });
    const error = commandError({ place: command.place, name, node: on }, end);
    if (error !== null)
      throw [126, 127].includes(end.code ?? 0) ? new BrokenCommand(error.message) : error;
    return end.said;
  }

  async function list(move: Move, on: NodeName): Promise<NodeName[]> {
    const output = await run("members", move, on);
    return nodes.filter((node) =>
      listsNode(output, placeOf({ ...move, node }), plan.topology?.places),
    );
  }

  return {
    planOf: (node) => planOf(plan, node).membership,
    run: (command, move, on, done) => finish(run(command, move, on), done),
    list: (move, on, done) => deliver(list(move, on), [], done),
    allowExit(node, isAllowed) {
      memberOf(containers, node).allowExit(outside, isAllowed, false);
    },
    renew(move, done) {
      const { membership } = planOf(plan, move.node);
      memberOf(pods, move.node).joinCommand = membership?.joinCommand?.(placeOf(move));
      if (disks.dataVolume(move.node) === null) return done(null);
      // With disk faults, the next container mounts the same disk. This wipe is no excuse for a later exit.
      wipe(move.node, (error) => {
        memberOf(containers, move.node).allowExit("damage", false);
        done(error);
      });
    },
  };
}

/** Whether the output of `members` names a node. Compose services may share an alias, which then names none of them. */
export function listsNode(
  output: string,
  { node, ip }: Pick<NodePlace, "node" | "ip">,
  places: Readonly<Record<string, { hostname: string; aliases: readonly string[] }>> = {},
): boolean {
  const { [node]: own, ...others } = mapValues(places, (one) => [one.hostname, ...one.aliases]);
  const shared = Object.values(others).flat();
  // The output is masked, and a password such as `postgres` may be part of a name.
  const masked = (text: string): string => hideSecrets(text).replaceAll("***", "_");
  const names = [node, ip, ...(own ?? []).filter((name) => !shared.includes(name))].map(masked);
  const words = masked(output).split(/[^\w.-]+/);
  // A name may have a domain.
  return words.some((word) => names.some((name) => `${word}.`.startsWith(`${name}.`)));
}
