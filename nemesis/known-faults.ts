import { customFault } from "./custom-fault.ts";
import type { Fault, FaultTraits } from "./fault.ts";
import { fault as clock } from "./faults/clock.ts";
import { fault as clog } from "./faults/clog.ts";
import { fault as crash } from "./faults/crash.ts";
import { fault as crashPoint } from "./faults/crash-point.ts";
import { fault as cutApi } from "./faults/cut-api.ts";
import { fault as delayResponses } from "./faults/delay-responses.ts";
import { fault as deletePod } from "./faults/delete-pod.ts";
import { fault as disk } from "./faults/disk.ts";
import { fault as dns } from "./faults/dns.ts";
import { fault as dropRequests } from "./faults/drop-requests.ts";
import { fault as evictPod } from "./faults/evict-pod.ts";
import { fault as failCall } from "./faults/fail-call.ts";
import { fault as failRequests } from "./faults/fail-requests.ts";
import { fault as kill } from "./faults/kill.ts";
import { fault as killAtIo } from "./faults/kill-at-io.ts";
import { fault as killCaller } from "./faults/kill-caller.ts";
import { fault as lateMessages } from "./faults/late-messages.ts";
import { fault as lateRequests } from "./faults/late-requests.ts";
import { fault as limitMemory } from "./faults/limit-memory.ts";
import { fault as loseMessages } from "./faults/lose-messages.ts";
import { fault as loseResponses } from "./faults/lose-responses.ts";
import { fault as lossyLinks } from "./faults/lossy-links.ts";
import { fault as membership } from "./faults/membership.ts";
import { fault as newAddress } from "./faults/new-address.ts";
import { fault as order } from "./faults/order.ts";
import { fault as partition } from "./faults/partition.ts";
import { fault as pause } from "./faults/pause.ts";
import { fault as powerLoss } from "./faults/power-loss.ts";
import { fault as powerLossAtIo } from "./faults/power-loss-at-io.ts";
import { fault as refuseRequests } from "./faults/refuse-requests.ts";
import { fault as reset } from "./faults/reset.ts";
import { fault as rollout } from "./faults/rollout.ts";
import { fault as slowLinks } from "./faults/slow-links.ts";
import { fault as throttleCpu } from "./faults/throttle-cpu.ts";
import { fault as throttleLinks } from "./faults/throttle-links.ts";
import { fault as traceIo } from "./faults/trace-io.ts";
import { fault as transfer } from "./faults/transfer.ts";
import { fault as upgrade } from "./faults/upgrade.ts";
import { fault as wipe } from "./faults/wipe.ts";

const builtIn: readonly Fault[] = [
  clock,
  clog,
  crash,
  crashPoint,
  cutApi,
  delayResponses,
  deletePod,
  disk,
  dns,
  dropRequests,
  evictPod,
  failCall,
  failRequests,
  kill,
  killAtIo,
  killCaller,
  lateMessages,
  lateRequests,
  limitMemory,
  loseMessages,
  loseResponses,
  lossyLinks,
  membership,
  newAddress,
  order,
  partition,
  pause,
  powerLoss,
  powerLossAtIo,
  refuseRequests,
  reset,
  rollout,
  slowLinks,
  throttleCpu,
  throttleLinks,
  traceIo,
  transfer,
  upgrade,
  wipe,
];

/** The faults by name. `loadFaults` adds those that a user put next to the built-in ones. */
export const knownFaults: Map<unknown, Fault> = new Map(builtIn.map((one) => [one.name, one]));

/** What the fault of this name declares. An unknown name, as in unvalidated YAML or a stored run, declares nothing. */
export function traitsOf(name: unknown): FaultTraits {
  return faultNamed(name, knownFaults) ?? {};
}

/** A registered fault, or the custom fault that a path or file name stands for. */
export function faultNamed(name: unknown, faults: ReadonlyMap<unknown, Fault>): Fault | undefined {
  const isFile = typeof name === "string" && name.includes(".");
  return faults.get(name) ?? (isFile ? customFault(name) : undefined);
}
