import type { Fault } from "../../nemesis/fault.ts";
import { fault as clock } from "../../nemesis/faults/clock.ts";
import { fault as clog } from "../../nemesis/faults/clog.ts";
import { fault as crash } from "../../nemesis/faults/crash.ts";
import { fault as crashPoint } from "../../nemesis/faults/crash-point.ts";
import { fault as disk } from "../../nemesis/faults/disk.ts";
import { fault as kill } from "../../nemesis/faults/kill.ts";
import { fault as lateMessages } from "../../nemesis/faults/late-messages.ts";
import { fault as lateRequests } from "../../nemesis/faults/late-requests.ts";
import { fault as limitMemory } from "../../nemesis/faults/limit-memory.ts";
import { fault as loseMessages } from "../../nemesis/faults/lose-messages.ts";
import { fault as lossyLinks } from "../../nemesis/faults/lossy-links.ts";
import { fault as membership } from "../../nemesis/faults/membership.ts";
import { fault as order } from "../../nemesis/faults/order.ts";
import { fault as partition } from "../../nemesis/faults/partition.ts";
import { fault as pause } from "../../nemesis/faults/pause.ts";
import { fault as powerLoss } from "../../nemesis/faults/power-loss.ts";
import { fault as reset } from "../../nemesis/faults/reset.ts";
import { fault as slowLinks } from "../../nemesis/faults/slow-links.ts";
import { fault as throttleCpu } from "../../nemesis/faults/throttle-cpu.ts";
import { fault as transfer } from "../../nemesis/faults/transfer.ts";
import { fault as upgrade } from "../../nemesis/faults/upgrade.ts";
import { fault as wipe } from "../../nemesis/faults/wipe.ts";

import { loadOwn } from "./load-own.ts";

const builtIn: readonly Fault[] = [
  clock,
  clog,
  crash,
  crashPoint,
  disk,
  kill,
  lateMessages,
  lateRequests,
  limitMemory,
  loseMessages,
  lossyLinks,
  membership,
  order,
  partition,
  pause,
  powerLoss,
  reset,
  slowLinks,
  throttleCpu,
  transfer,
  upgrade,
  wipe,
];

/** Every fault that a schedule can name, in the order of `whitewater list faults`. */
export async function loadFaults(): Promise<readonly Fault[]> {
  const folder = new URL("../../nemesis/faults/", import.meta.url);
  const own = await loadOwn<{ fault: Fault }>(folder, (name) => name, builtIn);
  return [...builtIn, ...own.map(({ fault }) => fault)];
}
