import type { KubernetesObject, Labels } from "../../../interfaces/kubernetes.ts";

// The relay is a pod of Whitewater that carries the clients' connections into the cluster, over one `kubectl exec` stream.

export const relayName = "whitewater-relay";
export const relayLabels: Labels = { "whitewater.part": "relay" };
/** The relay's only port. It tells a caller the address from which the connection arrived, and forwards nothing. */
export const mirrorPort = 61_703;

/** The strictest level of Pod Security admits this container. */
export function unprivileged(name: string, image: string): object {
  const securityContext = {
    runAsNonRoot: true,
    runAsUser: 65_534,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ["ALL"] },
    seccompProfile: { type: "RuntimeDefault" },
  };
  // Without a request, a busy node would give it almost no CPU.
  const resources = { requests: { cpu: "100m" } };
  return { name, image, imagePullPolicy: "IfNotPresent", securityContext, resources };
}

export function relayObjects(image: string): KubernetesObject[] {
  const common = { apiVersion: "v1", metadata: { name: relayName, labels: relayLabels } };
  const spec = {
    // A new namespace gets its default account a little later.
    serviceAccountName: relayName,
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 1,
    containers: [{ ...unprivileged("relay", image), command: ["sleep", "infinity"] }],
  };
  return [
    { ...common, kind: "ServiceAccount" },
    { ...common, kind: "Pod", spec },
    { ...common, kind: "Service", spec: { selector: relayLabels, ports: [{ port: mirrorPort }] } },
  ];
}
