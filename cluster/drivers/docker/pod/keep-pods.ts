import type { KeptNode } from "../../../interfaces/control.ts";
import type { Address, NodeName } from "../../../interfaces/node-env.ts";
import { keptName } from "../../run-labels.ts";
import type { Engine } from "../engine/engine.ts";
import { engineError } from "../engine/engine-error.ts";
import type { NodeContainer } from "./node-container.ts";
import type { Holder } from "./pod.ts";

// Implements `run --keep`. A holder is the container that keeps a node's network, and `stay` lets its agent outlive Whitewater.

/** Leaves all pods running, and marks them so that the cleanup of leftovers skips them. */
export async function keepPods(
  engine: Engine,
  {
    holders,
    containers,
    clients,
  }: {
    readonly holders: readonly Holder[];
    readonly containers: ReadonlyMap<NodeName, NodeContainer>;
    readonly clients: Readonly<Record<NodeName, Address>>;
  },
): Promise<readonly KeptNode[]> {
  try {
    await Promise.all(
      holders.map(async ({ agent, containerId }) => {
        const holder = engine.getContainer(containerId);
        const { Name: name } = await holder.inspect();
        await holder.rename({ name: keptName(name.slice(1)) });
        await agent.ask("stay", {});
      }),
    );
    const kept = [...containers].map(async ([node, container]): Promise<KeptNode> => {
      const { isUp, look } = await container.leave();
      const { [node]: at } = clients;
      const address = at === undefined ? "no port" : `${at.host}:${at.port}`;
      return { node, look, address: isUp ? address : null };
    });
    return await Promise.all(kept);
  } catch (error) {
    throw engineError("cannot keep the cluster running", error);
  } finally {
    for (const { agent } of holders) agent.close();
  }
}
