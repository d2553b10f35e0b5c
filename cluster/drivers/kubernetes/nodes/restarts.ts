import type { NodeName } from "../../../interfaces/node-env.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import type { Agents } from "../agents/agents.ts";
import { kubernetesError } from "../api/kubectl.ts";
import type { Pod } from "../api/objects.ts";
import { isLeaving, isReady, ownerOf, whyNotReady } from "../api/pod-status.ts";
import { withoutGate } from "../links/proxy-gate.ts";
import type { Run } from "../run.ts";
import { CrashLoops } from "./crash-loops.ts";
import { graceMsOf, runPreStop } from "./graceful-stop.ts";
import { watchProbeKills } from "./probe-kills.ts";
import { presumedScratch, volatileData } from "./volatile-data.ts";

// A killed node is held: the agent hides its exit from the kubelet until the heal releases it. The kubelet may then delay the
// restart with its back-off, so the heal replaces the pod instead where that loses no data.

/** The kubelet's longest back-off, and time for a new pod to start. */
const startWithinMs = 300_000 + scaled(60_000);
/** A pod whose init containers run for this long waits for the system, and not for Kubernetes. */
const initMs = 5000;
/** A program may notice only after the heal that it has lost its lease. */
const noticeMs = 10_000;
/** The kubelet leaves this much time after a hook that used up the grace period. */
const graceMinMs = 2000;

/** Stops and starts the nodes, whose containers only the kubelet can start. */
export class Restarts {
  /** See `watchProbeKills`. */
  readonly probeKills: ReadonlySet<string | undefined>;
  /** See `PodControl.emptied`. */
  readonly emptied: Map<NodeName, readonly string[]> = new Map();
  readonly #run: Run;
  readonly #agents: Agents | null;
  readonly #loops: CrashLoops;
  /** The active faults, other than kills. */
  readonly #faults = new Set<string>();
  readonly #held = new Set<NodeName>();
  readonly #withoutApiUntilMs = new Map<NodeName, number>();
  /** The ids of the containers that a fault has ended. */
  readonly #stopped = new Set<string | undefined>();
  /** The UIDs of the pods that Whitewater has deleted. The watch reports that a little later. */
  readonly #removed = new Set<string>();

  constructor(run: Run, agents: Agents | null) {
    this.probeKills = watchProbeKills(run);
    this.#loops = new CrashLoops(run);
    this.#run = run;
    this.#agents = agents;
    run.pods.onChange((node) => {
      if (this.#held.has(node)) this.#stopped.add(run.pods.statusOf(node)?.containerID);
    });
  }

  /** See `PodControl.delayMaxMs`. */
  get delayMaxMs(): number {
    return startWithinMs + Math.max(0, ...this.#run.view.all("pods").map(graceMsOf));
  }

  get hasAgents(): boolean {
    return this.#agents !== null;
  }

  isHeld(node: NodeName): boolean {
    return this.#held.has(node);
  }

  /** A heal may be repeated, and then changes nothing. */
  noteFault(key: string, isActive: boolean): void {
    if (isActive) this.#faults.add(key);
    else if (this.#faults.delete(key)) this.#loops.reset();
  }

  /** See `PodState.isCrashLooping`. */
  isCrashLooping(node: NodeName): boolean {
    return this.#held.size + this.#faults.size === 0 && this.#loops.has(node);
  }

  noteApiCut(node: NodeName, isCut: boolean): void {
    if (isCut || this.#withoutApiUntilMs.get(node) === Infinity)
      this.#withoutApiUntilMs.set(node, isCut ? Infinity : performance.now() + noticeMs);
  }

  /** Whether the node has a reason to exit, even with a panic. */
  hasLostApi(node: NodeName): boolean {
    const untilMs = this.#withoutApiUntilMs.get(node) ?? 0;
    return this.#run.plan.mayUseApi === true && performance.now() < untilMs;
  }

  /** Whether a fault explains the end of this container. */
  wasStopped({ metadata }: Pod, containerId: string | undefined): boolean {
    return this.#stopped.has(containerId) || this.#removed.has(metadata.uid);
  }

  async stop(node: NodeName, { isGraceful }: { readonly isGraceful: boolean }): Promise<void> {
    const { pods } = this.#run;
    const pod = pods.podOf(node);
    this.#held.add(node);
    this.#stopped.add(pods.statusOf(node)?.containerID);
    if (!isGraceful || pod === null) return this.#agents?.hold(node);
    const endMs = performance.now() + graceMsOf(pod);
    await runPreStop(this.#run, pod, pods.roleOf(node).container);
    await this.#agents?.hold(node, Math.max(endMs - performance.now(), graceMinMs));
  }

  /** Resolves when the node has a container that started after its last stop or back-off, or is in a crash loop. */
  async start(node: NodeName): Promise<void> {
    const { pods, view, boot } = this.#run;
    const before = pods.statusOf(node);
    const isDown = this.#held.has(node) || !before?.state?.running;
    try {
      // The kubelet delays each restart but the first by 10 s to 5 minutes. A new pod starts at once.
      if (isDown && before?.restartCount && (await this.#mayReplace(node)))
        await this.#requestRemoval(node, "delete");
    } finally {
      await this.#release(node);
    }
    const hasStarted = (): boolean => {
      const [pod, id] = [pods.podOf(node), pods.statusOf(node)?.containerID];
      if (!pod || !id || isLeaving(pod) || this.wasStopped(pod, id)) return false;
      return !isDown || id !== before?.containerID;
    };
    const isOver = (): boolean => hasStarted() || this.#held.has(node) || this.isCrashLooping(node);
    const waitsForSystem = (): boolean => {
      const { status } = pods.podOf(node) ?? {};
      // An operator or an ordered StatefulSet may create a pod only while the others are ready.
      if (status === undefined) return !this.#areOthersReady(node);
      return (
        status.phase === "Pending" &&
        withoutGate(status.initContainerStatuses)[0]?.containerID !== undefined
      );
    };
    for (const endMs = performance.now() + this.delayMaxMs; performance.now() < endMs;) {
      const wasWaiting = waitsForSystem();
      if ((await view.until(isOver, initMs)) || (wasWaiting && waitsForSystem())) return;
      // A heal that succeeded without a container would count as the system's failed restart.
      if (boot.signal.aborted) break;
    }
    const pod = pods.podOf(node);
    const reason =
      pod === null ? "no pod replaced its own" : (whyNotReady(pod) ?? "it has no new container");
    throw kubernetesError(`Kubernetes did not start ${node} again: ${reason}`);
  }

  /** Waits for the containers that exited on their own or failed a probe, so that the kubelet's delay counts as part of the fault. */
  async outwaitBackOffs(): Promise<void> {
    const { pods } = this.#run;
    const waiting = pods.nodes.filter((node) => {
      const [pod, status] = [pods.podOf(node), pods.statusOf(node)];
      if (!pod || !status?.containerID || status.state?.running) return false;
      return !this.#held.has(node) && !this.wasStopped(pod, status.containerID);
    });
    await Promise.all(waiting.map((node) => this.start(node)));
  }

  /** See `PodControl.remove`. */
  async remove(node: NodeName, how: "delete" | "evict"): Promise<string | null> {
    const { pods, view, boot } = this.#run;
    const { uid, name } = pods.podOf(node)?.metadata ?? {};
    if (boot.signal.aborted) return "the run was interrupted";
    const refusal = await this.#requestRemoval(node, how);
    if (refusal !== null) return refusal;
    // The kubelet must see the exit of a held container.
    await this.#release(node);
    this.#loops.reset();
    const isGone = (): boolean =>
      boot.signal.aborted || view.all("pods").every(({ metadata }) => metadata.uid !== uid);
    if (await view.until(isGone, this.delayMaxMs)) return null;
    throw kubernetesError(`Kubernetes did not remove the pod ${name}. Check its finalizers`);
  }

  async #release(node: NodeName): Promise<void> {
    if (!this.#held.delete(node)) return;
    this.#loops.reset();
    await this.#agents?.release(node);
  }

  async #requestRemoval(node: NodeName, how: "delete" | "evict"): Promise<string | null> {
    const { kubectl, pods } = this.#run;
    const pod = pods.podOf(node);
    if (pod === null || this.#removed.has(pod.metadata.uid)) return null;
    const { name, uid } = pod.metadata;
    const path = `/api/v1/namespaces/${kubectl.namespace}/pods/${name}`;
    const deleteOptions = { preconditions: { uid } };
    const eviction = {
      apiVersion: "policy/v1",
      kind: "Eviction",
      metadata: { name },
      deleteOptions,
    };
    const args =
      how === "evict" ? ["create", `--raw=${path}/eviction`] : ["delete", `--raw=${path}`];
    const input = JSON.stringify(how === "evict" ? eviction : deleteOptions);
    this.#removed.add(uid);
    const { code, stderr } = await kubectl.attempt([...args, "--filename=-"], { input });
    const scratch = presumedScratch(pod, pods.roleOf(node));
    if (code === 0 && scratch.length > 0) this.emptied.set(node, scratch);
    if (code === 0 || /\((NotFound|Conflict)\)/.test(stderr)) return null;
    this.#removed.delete(uid);
    const reason = stderr
      .replace(/^Error from server.*?: /, "")
      .trim()
      .replace(/\.$/, "");
    if (/disruption ?budget|\(Forbidden\)|denied the request/i.test(stderr)) return reason;
    throw kubernetesError(`cannot ${how} the pod ${name}: ${reason}`);
  }

  /** Whether a new pod would have the same data, and would be created whatever happens to the other nodes. */
  async #mayReplace(node: NodeName): Promise<boolean> {
    const { kubectl, pods } = this.#run;
    const pod = pods.podOf(node);
    const owner = pod && ownerOf(pod);
    if (!pod || !owner || volatileData(pod, pods.roleOf(node)) !== null) return false;
    // A new pod could cure a crash loop that the kubelet never would, such as one caused by a stale lock file.
    const startsAfresh =
      withoutGate(pod.spec.initContainers).length > 0 ||
      pod.spec.volumes?.some((one) => "emptyDir" in one || "ephemeral" in one);
    if (startsAfresh && !this.#held.has(node)) return false;
    if (this.#areOthersReady(node)) return true;
    if (owner.kind !== "StatefulSet") return ["ReplicaSet", "DaemonSet"].includes(owner.kind);
    const path = `/apis/apps/v1/namespaces/${kubectl.namespace}/statefulsets/${owner.name}`;
    const { code, stdout } = await kubectl.attempt(["get", `--raw=${path}`]);
    const { podManagementPolicy, replicas } = code === 0 ? JSON.parse(stdout).spec : ({} as never);
    return podManagementPolicy === "Parallel" || replicas === 1;
  }

  #areOthersReady(node: NodeName): boolean {
    const { pods } = this.#run;
    return pods.nodes.every((other) => {
      const pod = pods.podOf(other);
      if (other === node) return true;
      return pod && isReady(pod) && !this.wasStopped(pod, pods.statusOf(other)?.containerID);
    });
  }
}
