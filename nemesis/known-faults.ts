import * as builtIn from "./built-in-faults.ts";
import { customFault } from "./custom-fault.ts";
import type { Fault, FaultTraits } from "./fault.ts";
import { toStoredName } from "./stored-names.ts";

/** JSON output lists the faults in the order of the names that it shows. */
const inOrder = Object.values(builtIn).toSorted((one, other) =>
  toStoredName(one.name) < toStoredName(other.name) ? -1 : 1,
);

/** The faults by name. `loadFaults` adds those that a user put next to the built-in ones. */
export const knownFaults: Map<unknown, Fault> = new Map(inOrder.map((one) => [one.name, one]));

/** What the fault of this name declares. An unknown name, as in unvalidated YAML or a stored run, declares nothing. */
export function traitsOf(name: unknown): FaultTraits {
  return faultNamed(name, knownFaults) ?? {};
}

/** A registered fault, or the custom fault that a path or file name stands for. */
export function faultNamed(name: unknown, faults: ReadonlyMap<unknown, Fault>): Fault | undefined {
  const isFile = typeof name === "string" && name.includes(".");
  return faults.get(name) ?? (isFile ? customFault(name) : undefined);
}
