import type { Fault } from "../../../nemesis/fault.ts";
import { knownFaults } from "../../../nemesis/known-faults.ts";
import { loadOwn } from "./load-own.ts";

/** Every fault that a schedule can name, in the order of `whitewater list faults`. */
export async function loadFaults(): Promise<readonly Fault[]> {
  const folder = new URL("../../../nemesis/faults/", import.meta.url);
  const own = await loadOwn<{ fault: Fault }>(folder, (name) => name, [...knownFaults.values()]);
  for (const { fault } of own) knownFaults.set(fault.name, fault);
  return [...knownFaults.values()];
}
