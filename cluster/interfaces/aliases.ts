/**
 * The names of earlier releases, by current name. Input may use either, but messages and the manual offer only the current
 * name. Results, histories and JSON output keep the names that they always had.
 */
export const aliases = {
  /** A fault keeps its former name in `Fault.name`, because records and random streams are named after it. */
  faults: { admin: "order" },
} as const;

type Kind = "faults";

/** Returns any value that is not a former name unchanged. */
export function currentName<Value>(kind: Kind, name: Value): Value | string {
  return Object.entries(aliases[kind]).find(([, former]) => former === name)?.[0] ?? name;
}

/** The name of a fault in the registry and in stored runs. */
export function storedFaultName<Value>(name: Value): Value | string {
  return Object.entries(aliases.faults).find(([current]) => current === name)?.[1] ?? name;
}
