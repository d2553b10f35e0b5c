import type { IsolationAnomaly } from "porcupine-ts";
import { formatValue } from "../../wording/describe.ts";

/** The steps that refute some transactions, for a whole anomaly or for one of its cases. */
export type Argument = {
  readonly cycle: IsolationAnomaly["cycle"];
  readonly forced?: IsolationAnomaly["forced"];
  readonly cases?: IsolationAnomaly["cases"];
};

/** For a longer cycle, the summary names only the transactions, and the page gives the reasons. */
const explainedEdgesMax = 3;

/** One clause for a summary, or null if the checker's whole reason is short enough. */
export function abridged({ cycle, forced = [], cases = [] }: Argument): string | null {
  const assumed = cases[0]?.assumed;
  if (assumed !== undefined) {
    const { from, to, key } = assumed;
    return `T${from} and T${to} both wrote key ${formatValue(key)}, and either order of their writes leads to a dependency cycle`;
  }
  const names = cycle.map(({ from }) => `T${from}`);
  if (names.length > explainedEdgesMax) {
    return `${names.length} transactions, from ${names[0]} to ${names.at(-1)}, form a dependency cycle`;
  }
  if (forced.length === 0 || names.length === 0) return null;
  return `${new Intl.ListFormat("en-GB").format(names)} form a dependency cycle, and other orders of the writes lead to other cycles`;
}
