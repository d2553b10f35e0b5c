// For `eventually.find`: decides whether a list item belongs to a call, by where the item has the call's unique value.
import { placedLeaves } from "porcupine-ts/internal";

/** A unique value in an item. `place` is its field and position there, and `form` is the text of that field without numbers. */
export type Mention = {
  readonly item: unknown;
  readonly value: string;
  readonly place: string;
  readonly form: string;
  readonly isWord: boolean;
};

export function mentionsIn(item: unknown): Mention[] {
  return placedLeaves(item).flatMap(({ path, leaf }) => {
    const text = String(leaf).toLowerCase();
    return [...text.matchAll(/([a-z\d]?)(v\d+)/g)].map(([, before, value = ""], at) => ({
      item,
      value,
      place: `${path} ${at}`,
      form: text.replaceAll(/\d+/g, "#"),
      isWord: before === "",
    }));
  });
}

type Learned = { readonly values: Set<string>; readonly forms: Set<string>; isWord: boolean };

/** Learns where the items of acknowledged calls have their unique values, so that `v4` is not found in "IPv4" or "Re: v4". */
export class ValuePlaces {
  /** Null if such items also have other values there. */
  readonly #places = new Map<string, Learned | null>();

  /** `isUntouched`: no later write can have put another value into the item. */
  learn(item: unknown, own: readonly string[], isUntouched: boolean): void {
    for (const { place, value, form, isWord } of mentionsIn(item)) {
      if (this.#places.get(place) === null) continue;
      if (own.includes(value)) {
        const known = this.#places.get(place) ?? { values: new Set(), forms: new Set(), isWord };
        this.#places.set(place, known);
        known.values.add(value);
        known.forms.add(form);
        known.isWord &&= isWord;
      } else if (isUntouched) this.#places.set(place, null);
    }
  }

  /** Whether some place has had this many values. A single one may be there by chance, as `v1` is in the version of an API. */
  hasAny(valuesMin = 2): boolean {
    return [...this.#places.values()].some((one) => one && one.values.size >= valuesMin);
  }

  /** `similar`: the value is in the right field, but within unusual text. */
  judge({ place, form, isWord }: Mention): "own" | "similar" | "other" {
    const known = this.#places.get(place);
    if (!known || known.values.size < 2 || (known.isWord && !isWord)) return "other";
    // A field with random text has no usual form.
    return known.forms.has(form) || known.forms.size * 2 > known.values.size ? "own" : "similar";
  }
}
