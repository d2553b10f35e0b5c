import type { Link } from "../../../interfaces/control.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { bySetting, type PodNetworks, type RuleKind } from "./pod-networks.ts";

/** Notes the setting of some links, for the next `PodNetworks.apply`. Null removes it. */
export type SetLinks<Setting> = (links: readonly Link[], setting: Setting | null) => void;

type RulePlace = Pick<RuleKind<unknown>, "cuts"> & {
  readonly at: keyof Link;
  readonly names: "podAddresses" | "sourcesOf";
};

/** Adds a kind of rule that sits at one end of a link, and names the addresses of the other end. */
export function addLinkRules<Setting>(
  networks: PodNetworks,
  { at, names, cuts = false }: RulePlace,
  change: RuleKind<Setting>["change"],
): SetLinks<Setting> {
  const settings = new Map<NodeName, Map<NodeName, Setting>>();
  const wanted = (node: NodeName) =>
    new Map(
      bySetting(settings.get(node) ?? []).flatMap(([setting, others]) =>
        networks[names](others).map((address) => [address, setting] as const),
      ),
    );
  networks.add({ wanted, change, cuts });
  return (links, setting) => {
    for (const link of links) {
      const own = settings.get(link[at]) ?? new Map<NodeName, Setting>();
      settings.set(link[at], own);
      if (setting === null) own.delete(otherEnd(link, at));
      else own.set(otherEnd(link, at), setting);
    }
  };
}

/** The other ends of the links that have `node` at this end. */
export function peersOf(node: NodeName, links: readonly Link[], at: keyof Link): NodeName[] {
  return links.filter((link) => link[at] === node).map((link) => otherEnd(link, at));
}

function otherEnd({ from, to }: Link, at: keyof Link): NodeName {
  return at === "to" ? from : to;
}
