import type { Link } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { linksIn, withoutNodes } from "../effect.ts";
import type { Instance } from "../fault.ts";

/** Pure functions that compute which part of an instance a probe can observe while other faults are active. */

/** The instance without the nodes that others stopped and the links that others cut. Returns the same object if none. */
export function visiblePart(instance: Instance, others: readonly Instance[]): Instance {
  const { targets, effect } = instance;
  const isSeen = (node: NodeName): boolean => !isStopped(node, others);
  const areSeen = (link: Link): boolean => !isCut(link, others);
  const { cut = [] } = effect;
  if (targets.every(isSeen) && cut.every(areSeen)) return instance;
  const left = { ...instance, targets: targets.filter(isSeen) };
  return cut.length === 0 ? left : { ...left, effect: { ...effect, cut: cut.filter(areSeen) } };
}

/** Whether another instance prevents a probe from observing all of this instance. */
export function isHidden({ targets, effect }: Instance, others: readonly Instance[]): boolean {
  const isStill = (node: NodeName): boolean => isStopped(node, others);
  const { cut = [] } = effect;
  return targets.some(isStill) || cut.some(({ from, to }) => isStill(from) || isStill(to));
}

/** Whether one of these instances has stopped the node, or may have. */
function isStopped(node: NodeName, instances: readonly Instance[]): boolean {
  return instances.some(
    ({ effect }) => effect.down?.includes(node) === true || effect.paused?.includes(node) === true,
  );
}

function isCut({ from, to }: Link, instances: readonly Instance[]): boolean {
  return instances.some(
    ({ effect }) => effect.cut?.some((link) => link.from === from && link.to === to) === true,
  );
}

/** Whether the instance disrupts the cluster. Admin commands leave everything running. */
export function disturbs({ effect }: Instance): boolean {
  const { away, leads, ordered } = effect;
  return away === undefined && leads === undefined && ordered === undefined;
}

/** The instance without nodes that never come back and their links; null when nothing is left. */
export function withoutGone(instance: Instance, gone: ReadonlySet<NodeName>): Instance | null {
  if (gone.size === 0) return instance;
  const effect = withoutNodes(instance.effect, gone);
  const targets = instance.targets.filter((node) => !gone.has(node));
  // A link fault probes its links, whatever its targets are. Every other fault probes its targets.
  const isEmpty = (linksIn(effect) ?? targets).length === 0;
  return isEmpty ? null : { ...instance, targets, effect };
}
