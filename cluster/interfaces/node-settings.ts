import type { LookupFailure, LookupState } from "./names.ts";
import type { NodeName } from "./node-env.ts";
import type { MemoryLimit, ResourceState } from "./resources.ts";

/**
 * The actions that change one setting of a node until the heal. An entry is the whole declaration: its name is a capability,
 * the nemesis lets one fault at a time control it on each node, and a driver that does not implement it rejects its faults.
 */
type Declared = {
  /** Limits the node to this share of a core. */
  "throttle-cpu": { value: number; state: ResourceState };
  /** An exit under the limit does not count as unexpected. */
  "limit-memory": { value: MemoryLimit; state: ResourceState };
  /** Fails every DNS lookup that the node makes. */
  dns: { value: LookupFailure; state: LookupState };
};

export type SettingName = keyof Declared;
export type SettingValue<Name extends SettingName> = Declared[Name]["value"];

export type NodeSetting<Value, State> = {
  /** The value persists across restarts. Null restores the node's own. */
  set(node: NodeName, value: Value | null, done: (error: Error | null) => void): void;
  /** Observes the effect by a route independent of `set`. */
  probe(node: NodeName, done: (error: Error | null, state?: State) => void): void;
  /** Set if it does not involve the node's process, so that a change need not wait for a kill or a start. */
  readonly isOnNetwork?: true;
};

export type NodeSettings = {
  readonly [Name in SettingName]: NodeSetting<Declared[Name]["value"], Declared[Name]["state"]>;
};

/** A schedule that needs a missing setting is rejected before anything boots. */
export function settingOf<Name extends SettingName>(
  { settings }: { readonly settings?: Partial<NodeSettings> },
  name: Name,
): NodeSettings[Name] {
  const setting = settings?.[name];
  if (setting === undefined) throw new Error(`this driver does not support ${name}`);
  return setting;
}
