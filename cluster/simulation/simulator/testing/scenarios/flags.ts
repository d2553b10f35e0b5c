import { parseArgs } from "node:util";
import type { Scenario } from "./scenario.ts";
import { scenarios } from "./scenarios.ts";

const seedsMax = 1_000_000;

export type Flags = { readonly chosen: readonly Scenario[]; readonly seeds: number };

/** Throws if the flags would run nothing, which would otherwise count as a pass. */
export function parseFlags(args: string[]): Flags {
  const { values } = parseArgs({
    args,
    options: { seeds: { type: "string", default: "100" }, only: { type: "string", default: "" } },
  });
  const seeds = /^\d+$/.test(values.seeds) ? Number(values.seeds) : 0;
  if (seeds < 1 || seeds > seedsMax) {
    throw new RangeError(`--seeds must be an integer from 1 to ${seedsMax}, got ${values.seeds}`);
  }
  const chosen = scenarios.filter(({ name }) => name.includes(values.only));
  if (chosen.length === 0) {
    throw new RangeError(`--only must be part of a scenario's name, got ${values.only}`);
  }
  return { chosen, seeds };
}
