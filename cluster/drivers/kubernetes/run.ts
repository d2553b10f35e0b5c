import type { BootOptions } from "../../interfaces/control.ts";
import type { KubernetesPlan } from "../../interfaces/kubernetes.ts";
import type { Kubectl } from "./api/kubectl.ts";
import type { NamespaceView } from "./namespace-view.ts";
import type { NodePods } from "./nodes/node-pods.ts";

/** What the parts of the driver share during one boot. */
export type Run = {
  readonly boot: BootOptions;
  readonly plan: KubernetesPlan;
  readonly kubectl: Kubectl;
  readonly view: NamespaceView;
  readonly pods: NodePods;
  /** Nanoseconds since the start of the run. */
  now(): number;
  /** Ends the run as an environment failure, because Whitewater no longer controls or observes the pods. */
  onLost(error: Error): void;
};
