import { type KubernetesObject, type PodRole, roleWith } from "../../../interfaces/kubernetes.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { proxyReadyPort } from "../../agent/agent-protocol.ts";
import type { Pod } from "../api/objects.ts";
import { unprivileged } from "../relay/relay-objects.ts";

// A pod's agent may start after its program, whose pooled connections would then bypass the proxy. Resetting them would be a
// fault that nobody asked for, so an init container waits for the proxy.

const gateName = "whitewater-proxy-gate";
/** A pod that is no node, such as the extra pod of a rolling update, gets no proxy. */
const waitMs = scaled(60_000);
const program = `setTimeout(process.exit, ${waitMs});
setInterval(() => net.connect(${proxyReadyPort}, "127.0.0.1", () => process.exit()).on("error", () => {}), 100);`;

type Template = Partial<Pick<KubernetesObject, "metadata"> & Pick<Pod, "spec">>;

/** Adds that container to a pod of a role, or to the template of such pods. */
export function withGate(
  object: KubernetesObject,
  roles: readonly PodRole[],
  image: string,
): KubernetesObject {
  const gate = { ...unprivileged(gateName, image), command: ["node", "-e", program] };
  const changeOf = ({ metadata, spec }: Template = {}) =>
    roleWith(metadata?.labels, roles) && {
      spec: { ...spec, initContainers: [gate, ...(spec?.initContainers ?? [])] },
    };
  if (object.kind === "Pod") return { ...object, ...changeOf(object as Template) };
  const spec = object["spec"] as { readonly template?: Template } | undefined;
  const change = object.apiVersion === "apps/v1" && changeOf(spec?.template);
  return change
    ? { ...object, spec: { ...spec, template: { ...spec?.template, ...change } } }
    : object;
}

/** The system's own init containers, or their statuses. */
export function withoutGate<Named extends { readonly name: string }>(
  all: readonly Named[] = [],
): Named[] {
  return all.filter(({ name }) => name !== gateName);
}
