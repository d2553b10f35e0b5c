// The value of a varying field cannot be compared. But after a fault, it must still refer to the same object, and must not be
// what a program writes when it has no value.
import { groupBy } from "../../base/group-by.ts";
import { type Learned, type Observed, type Order, orderOf } from "../controls.ts";
import { type Difference, fieldOf, type Location, placeAt, placesIn } from "../states.ts";

/** `target` is the id that the field equals in every control. */
type Rule = Location & { readonly target: Location | undefined };

/** Such as the TTL of a key that never expires, or the invoice `INV-0`. */
const noValue = /^(-1|"[A-Z]+-0+")$/;

/** Returns a function that lists the varying fields in which a trial is unlike all controls of one order. */
export function varyingFieldCheck(
  learned: Learned,
): (trial: Observed, nearest: Observed) => Difference[] {
  const rules = new Map(
    [...learned.orders.keys()].map((order) => [order, rulesOf(order, learned)]),
  );
  return (trial, nearest) =>
    (rules.get(orderOf(nearest)) ?? []).flatMap(({ read, path, target }) => {
      const seen = valueAt(trial, { read, path });
      const id = target && valueAt(trial, target);
      if (seen === undefined || (id === undefined ? !noValue.test(seen) : id === seen)) return [];
      const [expected, observed] =
        target && id
          ? [`the value of ${fieldOf(target)}`, `(another id: ${seen})`]
          : [`a value such as ${valueAt(nearest, { read, path })}`, `(${seen})`];
      return { read, path, expected: [expected], observed: [observed] };
    });
}

function rulesOf(order: Order, { orders, varying }: Learned): Rule[] {
  const controls = orders.get(order) ?? [];
  const fields = [...placesIn(controls[0]?.state ?? new Map())]
    .filter((field) => varying.has(fieldOf(field)))
    .map(({ read, path }) => ({
      read,
      path,
      all: controls.map((one) => valueAt(one, { read, path })),
    }))
    .filter(({ all }) => new Set(all).size > 1 && all.every((one) => one && !noValue.test(one)));
  const isId = ({ path }: Location) => path.at(-1) === ".id";
  // An object's own id and its number may only advance together.
  const ownerOf = ({ read, path }: Location) => `${read} ${path.slice(0, -1)}`;
  return [...groupBy(fields, ({ all }) => all.join()).values()].flatMap((equal) => {
    const ids = equal.filter(isId);
    const isOwn = (field: Location) => ids.map(ownerOf).includes(ownerOf(field));
    return equal.map((field) => ({ ...field, target: isOwn(field) ? undefined : ids[0] }));
  });
}

function valueAt({ state }: Observed, { read, path }: Location): string | undefined {
  const [value, other] = placeAt(state, read, path)?.values ?? [];
  return other === undefined ? value : undefined;
}
