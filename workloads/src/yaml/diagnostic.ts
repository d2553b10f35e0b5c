import { nearestName } from "./nearest-name.ts";

/** A position in a document: the keys and list indexes from the root. */
export type Path = readonly (string | number)[];

/** A mistake in a value, before its place in the file is looked up. */
export type Diagnostic = {
  readonly path: Path;
  readonly message: string;
  /** Set if the key itself is wrong, rather than its value. */
  readonly at?: "key";
  /** Set if the mistake is outside the file, such as a missing secret: the message without its path. */
  readonly cause?: string;
};

/** Reports an unexpected value. If it looks like a misspelling of one of `names`, suggests the nearest. */
export function unexpected(
  path: Path,
  expected: string,
  got: unknown,
  names: Iterable<string> = [],
): Diagnostic {
  const key = path.findLast((step) => typeof step === "string");
  return { path, message: `${key}: ${expectedGot(expected, got)}${didYouMean(got, names)}` };
}

/** Reports a wrong or misplaced key. The message starts with the keys of its path, as in `ready.port: `. */
export function problemAt(path: Path, text: string): Diagnostic {
  const keys = path.filter((step) => typeof step === "string");
  return { path, message: `${keys.join(".")}: ${text}`, at: "key" };
}

export function expectedGot(expected: string, got: unknown): string {
  return `expected ${expected}, got ${got === undefined ? "nothing" : formatValue(got)}`;
}

export function didYouMean(got: unknown, names: Iterable<string>): string {
  const nearest = typeof got === "string" ? nearestName(got, names) : undefined;
  return nearest === undefined ? "" : `; did you mean ${nearest}?`;
}

function formatValue(value: unknown): string {
  if (value === null) return "nothing";
  if (typeof value === "string") return JSON.stringify(value);
  if (Array.isArray(value))
    return value.length === 0 ? "an empty list" : `a list of ${value.length}`;
  return typeof value === "object" ? "a mapping" : String(value);
}
