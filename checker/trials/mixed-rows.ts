// List items without a unique value are compared field by field, so two of them could swap a value unnoticed.
import { type Learned, type Observed, orderOf } from "./controls.ts";
import type { Flaw } from "./damage.ts";
import {
  fieldOf,
  type Located,
  lacking,
  nameOf,
  placeAt,
  placesIn,
  placesWithin,
} from "./states.ts";

/** Such a field only records the order of the items, which does not count. */
const orderName = /^\.id$|(\.|_)(index|number|position|seq|sequence|version)$/i;

/** Undefined unless the items of a list have the values of the control, but in other combinations. */
export function mixedRows(
  trial: Observed,
  control: Observed,
  { orders, varying }: Learned,
  accept: readonly string[],
): Flaw | undefined {
  for (const place of placesIn(control.state)) {
    const { read, path, rows } = place;
    const own = rows && placeAt(trial.state, read, path);
    if (!own?.rows) continue;
    const names = placesWithin(control.state, place).flatMap((one) => {
      const name = one.path.slice(path.length).join("");
      const isExempt =
        orderName.test(name) || varying.has(fieldOf(one)) || accept.includes(nameOf(one));
      const isSame = one.values.join() === placeAt(trial.state, read, one.path)?.values.join();
      return one.parts.size === 0 && !name.includes("[") && !isExempt && isSame ? name : [];
    });
    const [due, seen] = [rowsIn(control, place, names), rowsIn(trial, place, names)];
    const [expected, observed] = [lacking(due, seen), lacking(seen, due)];
    if (!expected[0] || !observed[0]) continue;
    const equals = orders.get(orderOf(control)) ?? [];
    if (equals.some((one) => lacking(rowsIn(one, place, names), due)[0])) continue;
    const doubt =
      "only the combinations of their values differ. If a field just orders the items, add it to `explore.ignore`";
    return { differences: [{ read, path, expected, observed }], doubt };
  }
  return undefined;
}

function rowsIn({ state }: Observed, { read, path }: Located, names: readonly string[]): string[] {
  const rows = placeAt(state, read, path)?.rows?.() ?? [];
  return rows.map(
    (row) =>
      `{${names.map((name) => `${name.slice(1)}: ${row.get(name) ?? "missing"}`).join(", ")}}`,
  );
}
