import type { Capability } from "../../cluster/interfaces/control.ts";
import type { Fault } from "../fault.ts";
import type { Entry } from "./fault-kinds.ts";

/** One value that an entry may choose for its fault's `Variants` parameter. */
export type Variant = {
  /** For example `disk (kind: rot)`. */
  readonly name: string;
  readonly value: string;
  readonly needs: Capability;
};

/** The variants that an entry may inject. Empty if its fault has none. */
export function variantsOf(
  { name, variants }: Fault,
  { given, targets }: Omit<Entry, "fault">,
  hasRealDisks: boolean,
): Variant[] {
  if (variants === undefined) return [];
  const { parameter, scriptDefault } = variants;
  const omitted = targets === undefined ? variants.defaults(hasRealDisks) : scriptDefault;
  return [given[parameter] ?? omitted]
    .flat()
    .map(String)
    .map((value) => {
      const { capability, because } = variants.needs(value, given, hasRealDisks);
      const cause = because === undefined ? "" : ` with ${because}`;
      return { name: `${name} (${parameter}: ${value}${cause})`, value, needs: capability };
    });
}
