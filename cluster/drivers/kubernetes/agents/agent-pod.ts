import type { KubernetesObject } from "../../../interfaces/kubernetes.ts";
import { timeoutScale, timeoutScaleVariable } from "../../../interfaces/utilities/timeout-scale.ts";
import { machineFiles } from "./machine-protocol.ts";

/**
 * The pod's main process waits until the agent ends, for whatever reason, or until the pod is deleted. It then undoes the
 * faults in the journal. If that fails or the container is killed, the kubelet restarts it, and the pipe already exists.
 */
const guard = `trap : TERM
if mkfifo ${machineFiles.alive}; then cat ${machineFiles.alive} & wait; fi
if [ -e ${machineFiles.journal} ]; then exec node ${machineFiles.undo}; fi`;

/** The pod of one machine's agent. The agent itself starts through `kubectl exec`. */
export function agentPod(
  image: string,
  place?: { readonly name: string; readonly machine: string },
): KubernetesObject {
  const container = {
    name: "agent",
    image,
    imagePullPolicy: "IfNotPresent",
    command: ["sh", "-c", guard],
    env: [{ name: timeoutScaleVariable, value: String(timeoutScale()) }],
    // Without a request, the agent gets almost no processor time on a busy node.
    resources: { requests: { cpu: "100m" } },
    securityContext: {
      runAsUser: 0,
      // The legacy iptables needs NET_RAW, which CRI-O does not grant by default.
      capabilities: { add: ["SYS_ADMIN", "NET_ADMIN", "NET_RAW", "SYS_PTRACE"] },
      // The default profiles deny access to the processes of other containers.
      appArmorProfile: { type: "Unconfined" },
      seLinuxOptions: { type: "spc_t" },
    },
    volumeMounts: [
      { name: "cgroups", mountPath: machineFiles.cgroups },
      { name: "files", mountPath: machineFiles.folder },
    ],
  };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: place?.name ?? "agent" },
    spec: {
      ...(place && { nodeName: place.machine }),
      hostPID: true,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      restartPolicy: "OnFailure",
      tolerations: [{ operator: "Exists" }],
      containers: [container],
      volumes: [
        { name: "cgroups", hostPath: { path: "/sys/fs/cgroup", type: "Directory" } },
        { name: "files", emptyDir: {} },
      ],
    },
  };
}
