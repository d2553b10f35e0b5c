import type { NodeOptions } from "../../../interfaces/program.ts";
import type { OptionProblem, OptionSchema } from "../../../interfaces/system.ts";
import { hashText } from "../raft/hash.ts";
import { type Site, sites } from "./messages.ts";

/** A key's hash determines its shard, and each shard belongs to a site. */
const shardCount = 12;

const optionOf = (site: Site): string => `shardsOf${site}`;

export const mapOptions: Readonly<Record<string, OptionSchema>> = Object.fromEntries(
  sites.map((site) => [
    optionOf(site),
    {
      type: "integer",
      minimum: 0,
      maximum: shardCount,
      default: shardCount / sites.length,
      description: `How many of the ${shardCount} shards belong to site ${site}.`,
    },
  ]),
);

function shardsOf(options: NodeOptions): Site[] {
  return sites.flatMap((site) => new Array<Site>(Number(options[optionOf(site)])).fill(site));
}

/** Returns null if each key belongs to exactly one site. */
export function findMapProblem(options: NodeOptions): OptionProblem | null {
  const names = sites.map(optionOf);
  const count = names.reduce((sum, name) => sum + Number(options[name]), 0);
  if (count === shardCount) return null;
  const option = names.find((name) => options[name] !== mapOptions[name]?.default) ?? "";
  const harm = count < shardCount ? "leave keys without a site" : "give keys two sites";
  return {
    option,
    expected: `${names.join(", ")} that add up to ${shardCount} (${count} ${harm})`,
  };
}

/** Returns a function that maps a key to its site. */
export function createSiteMap(options: NodeOptions): (key: string) => Site {
  const shards = shardsOf(options);
  return (key) => shards[(hashText(key, 0) >>> 0) % shardCount] as Site;
}
