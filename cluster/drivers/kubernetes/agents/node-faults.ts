import type { ClockSetting } from "../../../interfaces/control.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { createTurns } from "../../in-turn.ts";
import type { Placement } from "../placements.ts";
import type { ContainerId } from "./machine-protocol.ts";
import type { Machine } from "./open-machine.ts";

// `node` is a node of the system, and a machine is a Kubernetes node with its privileged agent. `hold` kills a container and
// hides the exit from the kubelet, which therefore restarts it only after `release`.

type Target = { readonly id: ContainerId; readonly ask: Machine["ask"] };

/** The methods of `Agents` for one node. */
export type NodeFaults = {
  /** Moves the faults to the node's current container. */
  follow(): Promise<unknown>;
  hold(graceMs?: number): Promise<void>;
  release(): Promise<void>;
  setFrozen(isFrozen: boolean): Promise<void>;
  setClock(setting: ClockSetting): Promise<void>;
  readClock(): Promise<number | null>;
  readCpuWait(): Promise<number>;
  state(): Promise<"running" | "paused" | "gone">;
};

/** For calls that no fault waits for. The lease detects a silent agent, and a short limit would expire on a busy host. */
export const unhurriedMs = 3_600_000;
const holdWithinMs = scaled(30_000);

/** The faults of one node, which follow it from container to container. Changes apply in the order of the calls. */
export function createNodeFaults(
  placed: () => Placement | null,
  machineOf: (placement: Placement) => Promise<Machine>,
): NodeFaults {
  const inTurn = createTurns();
  let target: Target | null = null;
  let isHeld = false;
  let clock: (ClockSetting & { readonly sinceMs: number }) | null = null;

  async function follow(): Promise<Target | null> {
    const now = placed();
    if (target !== null) {
      const { uid, containerId } = target.id;
      if (now?.uid === uid && (now.containerId ?? containerId) === containerId) return target;
      await target.ask("forget", target.id, unhurriedMs);
      target = null;
    }
    if (now === null || now.containerId === null) return null;
    const id = { uid: now.uid, containerId: now.containerId };
    const { ask } = await machineOf(now);
    target = { id, ask };
    if (isHeld) await ask("hold", { ...id, graceMs: 0 }, unhurriedMs);
    else if (clock !== null) {
      // The machines' clocks may differ, so the host adds up the drift.
      const offsetMs = clock.offsetMs + (performance.now() - clock.sinceMs) * (clock.rate - 1);
      await ask("clock", { ...id, offsetMs, rate: clock.rate }, unhurriedMs);
    }
    return target;
  }

  const act = <Result>(work: (current: Target | null) => Result | Promise<Result>) =>
    inTurn(async () => work(await follow()));
  // A probe must not wait for the end of a graceful stop.
  const read: typeof act = async (work) =>
    target?.id.containerId === placed()?.containerId ? work(target) : act(work);

  return {
    follow: () => inTurn(follow),
    hold: (graceMs = 0) =>
      act((current) => {
        isHeld = true;
        return current?.ask("hold", { ...current.id, graceMs }, Math.ceil(graceMs) + holdWithinMs);
      }),
    release: () =>
      inTurn(async () => {
        isHeld = false;
        await target?.ask("release", target.id);
      }),
    setFrozen: (isFrozen) => act((current) => current?.ask("freeze", { ...current.id, isFrozen })),
    setClock: (setting) =>
      act((current) => {
        clock = { ...setting, sinceMs: performance.now() };
        return current?.ask("clock", { ...current.id, ...setting });
      }),
    readClock: () =>
      read(async (current) => {
        const offsetMs = (await current?.ask("offset", current.id)) ?? null;
        return offsetMs === null ? null : Date.now() + offsetMs;
      }),
    readCpuWait: async () => target?.ask("cpuWait", target.id) ?? 0,
    state: () => read(async (current) => (await current?.ask("state", current.id)) ?? "gone"),
  };
}
