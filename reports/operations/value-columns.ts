/** The codes of the `form` column. A value is stored either whole or as two fields. */
export const valueForms = { none: 0, plain: 1, versioned: 2, pair: 3 } as const;

/** Arguments or results, one per row. They are split up so that frequent values are stored once. */
export type ValueColumns = {
  /** One of `valueForms`: none, any JSON, `{value, version}`, or an array of two. */
  readonly form: Uint8Array;
  /** The string id of the value, of a versioned value's content, or of a pair's first element. */
  readonly a: Int32Array;
  /** The version, or the string id of a pair's second element. Otherwise 0. */
  readonly b: Int32Array;
};

/** JSON strings by id, from 0. */
export interface Texts {
  readonly count: number;
  text(id: number): string;
}

/** The value of a row, or `undefined` if there was none. Each call creates a new value. */
export function valueAt(columns: ValueColumns, texts: Texts, row: number): unknown {
  const a = columns.a[row] ?? 0;
  const b = columns.b[row] ?? 0;
  switch (columns.form[row]) {
    case valueForms.plain:
      return JSON.parse(texts.text(a));
    case valueForms.versioned:
      return { value: JSON.parse(texts.text(a)), version: b };
    case valueForms.pair:
      return [JSON.parse(texts.text(a)), JSON.parse(texts.text(b))];
    default:
      return undefined;
  }
}
