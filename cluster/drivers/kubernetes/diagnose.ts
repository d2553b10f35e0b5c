import { randomBytes } from "node:crypto";
import { messageOf } from "porcupine-ts/internal";
import { defaultAgentImage, type KubernetesAccess } from "../../interfaces/kubernetes.ts";
import { openMachine } from "./agents/open-machine.ts";
import { openKubectl } from "./api/kubectl.ts";
import { type Condition, holds, type Stored } from "./api/objects.ts";
import { openNamespace, removeNamespace } from "./run-namespace.ts";

type Node = Stored & { readonly status: { readonly conditions?: readonly Condition[] } };

/** The verbs that a run needs for namespaces, and that the context's user may not use. */
export async function deniedNamespaceVerbs(context: string): Promise<string[]> {
  const kubectl = openKubectl(context, "default");
  const denied = ["create", "list", "delete"].map(async (verb) => {
    // Otherwise a role in one namespace would count.
    const { code } = await kubectl.attempt([
      "auth",
      "can-i",
      verb,
      "namespaces",
      "--all-namespaces",
    ]);
    return code === 0 ? [] : [verb];
  });
  return (await Promise.all(denied)).flat();
}

/** Starts an agent on one Kubernetes node, and removes it. Resolves with the reason if it does not start. */
export async function tryAgent(
  { context, agentImage: image = defaultAgentImage }: KubernetesAccess,
  signal: AbortSignal,
): Promise<string | null> {
  const marks = { boot: randomBytes(4).toString("hex"), run: "doctor" };
  const own = await openNamespace(context, "agents", marks);
  try {
    const { kubectl } = own;
    const linux = ["get", "nodes", "--selector=kubernetes.io/os=linux", "--output=json"];
    const { items } = await kubectl.json<{ items: Node[] }>(linux, { signal });
    const machine = items.findLast(({ status }) => holds(status.conditions, "Ready"))?.metadata
      .name;
    if (machine === undefined) return "the cluster has no Linux node that is ready";
    const unheard = { onNetwork() {}, onLost() {} };
    const agent = await openMachine({ kubectl, image, machine, name: "agent", signal, ...unheard });
    await agent.close();
    return null;
  } catch (error) {
    signal.throwIfAborted();
    return messageOf(error);
  } finally {
    await removeNamespace(own);
  }
}
