import type { Shape } from "../../cluster/interfaces/shape.ts";

type Step = { readonly fault?: string; readonly [key: string]: unknown };

/** An entry of a sequential schedule, as it is written in YAML. One with a `situation` is a claim of its own. */
export type Written = Step & { readonly fault: string; readonly script?: readonly Step[] };

/** A row of the default run's table. */
export type Situation = {
  /** Default: always. */
  readonly applies?: (shape: Shape) => boolean;
  readonly entries: (shape: Shape) => readonly Written[];
};

/** The entries of the rows that apply, in order, unless they have a fault that the system does not promise to survive. */
export function entriesFor(table: readonly Situation[], shape: Shape): Written[] {
  const isPromised = ({ fault }: Step): boolean => fault === undefined || shape.isPromised(fault);
  return table
    .filter(({ applies }) => applies === undefined || applies(shape))
    .flatMap(({ entries }) => entries(shape))
    .filter((entry) => [entry, ...(entry.script ?? [])].every(isPromised));
}

export function isOnKubernetes({ kubernetes }: Shape): boolean {
  return kubernetes !== undefined;
}

/** For systems without a leader to aim at. */
export const allLoseApi: Written = {
  situation: "pods-lose-api-server",
  fault: "cut-api",
  nodes: "all",
  for: "3s",
};
