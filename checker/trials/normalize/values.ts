import { placeholdersIn } from "../lines.ts";

/** One value of a response. An object or a list stands only for itself, and its parts have their own values. */
export type Value = {
  readonly type: "object" | "list" | "null" | "boolean" | "number" | "text" | "time";
  /** As reports show it. Equal values have equal texts. */
  readonly text: string;
  /** The placeholders in it, such as `‹edit.title›`. Each stands for a unique value that a trial of `explore` sent. */
  readonly marks: readonly string[];
  /** NaN unless it is a number. Decimals often come as strings. */
  readonly number: number;
  /** For a time, whose text is rounded to days. */
  readonly ms?: number;
};

/** Sorted by their texts. */
export type Values = readonly Value[];

export const anObject: Value = typed("object", "{…}");
export const aList: Value = typed("list", "[…]");

export function typed(type: Value["type"], text: string): Value {
  const digits = /^"?(-?[\d.]+)"?$/.exec(text)?.[1];
  return { type, text, marks: placeholdersIn(text), number: Number(digits) };
}

/** A phrase that stands in for a value, such as `(another id: 7)`. */
export function phrase(text: string): Values {
  return [typed("text", text)];
}

export function isContainer({ type }: Value): boolean {
  return type === "object" || type === "list";
}

export function isEmpty({ type, text }: Value): boolean {
  return type === "null" || text === '""';
}

/** Whether it is a short text such as `failed`, which may name a state. */
export function isWord({ text }: Value): boolean {
  return /^"[a-z][\w .:-]{0,30}"$/i.test(text);
}

export function textOf(values: Values): string {
  return values.map(({ text }) => text).join();
}

export function marksOf(values: Values): string[] {
  return values.flatMap(({ marks }) => marks);
}

/** NaN unless there is exactly one value, which is a number. */
export function numberOf([value, other]: Values): number {
  return value && !other ? value.number : Number.NaN;
}

export function countOf(values: Values, { text }: Value): number {
  return values.filter((one) => one.text === text).length;
}

/** The values of one list that another does not have as often. */
export function lacking(one: Values, other: Values): Value[] {
  const left = Map.groupBy(other, ({ text }) => text);
  return one.filter(({ text }) => left.get(text)?.pop() === undefined);
}

/** Whether two lists are equally long, and have equally many containers, empty values, placeholders and texts such as `/files/undefined`. */
export function isSameShape(one: Values, other: Values): boolean {
  const shapeOf = (values: Values) =>
    textOf(values.filter((value) => isEmpty(value) || isContainer(value))) +
    marksOf(values).sort() +
    (textOf(values).match(/\b(undefined|NaN|null|None|object Object)\b/g) ?? []).sort();
  return one.length === other.length && shapeOf(one) === shapeOf(other);
}
