import type { ClockSetting } from "../../../../interfaces/control.ts";
import { scaled } from "../../../../interfaces/utilities/timeout-scale.ts";
import { isFrozen, processesOf, requestFrozen } from "./cgroups.ts";
import { type ContainerClock, createContainerClock } from "./container-clock.ts";
import { hideExit } from "./hide-exit.ts";
import { oldestOf, sendSignal, sharesMachine, until } from "./processes.ts";
import { measureStarvation } from "./starvation.ts";

const changeWithinMs = scaled(15_000);

/** The faults on the processes in the cgroup of a running container. */
export class Container {
  readonly cgroup: string;
  readonly #starvation: (pid: number) => number;
  #clock: ContainerClock | null = null;
  #showExit: (() => Promise<void>) | null = null;

  constructor(cgroup: string) {
    this.cgroup = cgroup;
    this.#starvation = measureStarvation(cgroup);
    const first = this.#firstProcess();
    if (first !== null && sharesMachine(first))
      throw new Error("the pod shares the network or the processes of its node");
  }

  state(): "running" | "paused" | "gone" {
    if (processesOf(this.cgroup).length === 0) return "gone";
    return isFrozen(this.cgroup) ? "paused" : "running";
  }

  /** Ends the processes. The runtime learns of it only at `release`. */
  async hold(graceMs: number): Promise<void> {
    const first = this.#firstProcess();
    if (first === null) return;
    const hasExited = (): boolean => !processesOf(this.cgroup).includes(first);
    this.#showExit ??= await hideExit(first).catch((error) => {
      if (hasExited()) return null;
      throw error;
    });
    if (graceMs > 0 && !hasExited()) {
      sendSignal(first, "SIGTERM");
      await this.setFrozen(false);
      await until(hasExited, graceMs);
    }
    // The first process dies first, so that it cannot react to the death of the others.
    if (!hasExited()) sendSignal(first, "SIGKILL");
    const isGone = await until(() => {
      for (const pid of processesOf(this.cgroup)) sendSignal(pid, "SIGKILL");
      // With cgroup v1, a frozen process dies only when it is thawed.
      requestFrozen(this.cgroup, false);
      return this.state() === "gone";
    }, changeWithinMs);
    if (!isGone) throw new Error("the container's processes did not exit after SIGKILL");
  }

  async release(): Promise<void> {
    await this.#showExit?.();
    this.#showExit = null;
  }

  async setFrozen(wantsFrozen: boolean): Promise<void> {
    await this.#clock?.settle();
    // With cgroup v1, only a repeated request reaches a process that was busy in the kernel.
    const isDone = await until(() => {
      requestFrozen(this.cgroup, wantsFrozen && this.state() !== "gone");
      return this.state() !== (wantsFrozen ? "running" : "paused");
    }, changeWithinMs);
    if (isDone) return;
    requestFrozen(this.cgroup, false);
    throw new Error(`the container's processes did not ${wantsFrozen ? "freeze" : "thaw"}`);
  }

  setClock(setting: ClockSetting): Promise<void> {
    this.#clock ??= createContainerClock(this.cgroup);
    return this.#clock.set(setting);
  }

  readOffset(): number | null {
    if (this.state() === "gone") return null;
    return this.#clock === null ? 0 : this.#clock.readOffset();
  }

  readCpuWait(): number {
    const first = this.#firstProcess();
    return first === null ? 0 : this.#starvation(first);
  }

  /** Undoes every fault. */
  async close(): Promise<void> {
    requestFrozen(this.cgroup, false);
    await this.release();
    await this.#clock?.close();
  }

  /** The process whose exit the runtime waits for. It is not PID 1 in a pod with `shareProcessNamespace`. */
  #firstProcess(): number | null {
    return oldestOf(processesOf(this.cgroup));
  }
}
