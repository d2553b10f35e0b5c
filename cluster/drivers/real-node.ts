import type { ClockSetting } from "../interfaces/control.ts";
import type { ProbeProcess } from "../interfaces/node-env.ts";
import type { NodeFile } from "../interfaces/node-launch.ts";
import { scaled } from "../interfaces/utilities/timeout-scale.ts";

/** How long a node has to exit after SIGTERM, as with `docker stop`. */
export const terminateWithinMs: number = scaled(10_000);

/** One node's process across restarts, on any driver. Methods are idempotent, as `Control` requires. */
export type RealNode = {
  kill(): Promise<void>;
  terminate(): Promise<void>;
  start(): Promise<void>;
  pause(): Promise<void>;
  resume(): Promise<void>;
  /** The setting survives kills and restarts. */
  setClock(setting: ClockSetting): Promise<void>;
  /** See `Control.readClock`. */
  readonly readClock?: () => Promise<number | null>;
  /** Asks the engine or the kernel. Absent for a node of an existing cluster. */
  readonly state?: () => Promise<"running" | "paused" | "gone">;
  /** For a service of an application: why its health check does not pass, or null. */
  readonly whyUnhealthy?: () => Promise<string | null>;
  /** Its pid on this machine; null if it is down or runs on another machine. */
  pid(): number | null;
  /** The end of a file, starting at a line boundary, even if the node is down. Empty if there is no file. */
  read(file: NodeFile, bytesMax: number): Promise<Buffer>;
};

export function probeProcess(node: RealNode, timeoutMs: number): ReturnType<ProbeProcess> {
  const probes = { running: "answers", paused: "silent", gone: "refused" } as const;
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, timeoutMs, "silent");
    node
      .state?.()
      .then((state) => resolve(probes[state]), reject)
      .finally(() => clearTimeout(timer));
  });
}
