import { type Capability, simulatedCapabilities } from "../../cluster/interfaces/control.ts";
import { isCapability } from "../fault.ts";
import { knownFaults } from "../known-faults.ts";

/** What any fault needs, including the variants of `disk` and custom faults. */
export const allCapabilities: readonly Capability[] = [
  ...simulatedCapabilities,
  "file-system",
  "block-device",
  "exec",
  ...[...knownFaults.values()].map(({ needs }) => needs).filter(isCapability),
];
