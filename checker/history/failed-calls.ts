import { canonicalJson } from "../base/json.ts";
import { forms, type Operations, valueAt } from "./operations.ts";

/** The last failed operation that would have set `value` on `seenBy`'s key and was called before `seenBy` returned. */
export function failedSetterOf(
  { failed, functions, keys, values }: Operations,
  value: unknown,
  seenBy: { readonly key?: string | undefined; readonly return: number },
): { readonly f: string; readonly index: number; readonly process: number } | null {
  if (failed === undefined) return null;
  const { count, index, process, f, key, call, input } = failed;
  const wanted = canonicalJson(value);
  for (let row = count - 1; row >= 0; row--) {
    if ((call[row] ?? 0) > seenBy.return || keys[key[row] ?? -1] !== seenBy.key) continue;
    if (input.form[row] === forms.none) continue;
    const set = valuesSetBy(valueAt(values, input, row));
    if (!set.some((one) => canonicalJson(one) === wanted)) continue;
    const name = functions[f[row] ?? 0] ?? "";
    return { f: name, index: index[row] ?? 0, process: process[row] ?? 0 };
  }
  return null;
}

/** The values that an argument may set: itself, the `value` of a versioned value, or the second element of a cas. */
export function valuesSetBy(input: unknown): unknown[] {
  if (Array.isArray(input)) return input.length === 2 ? [input, input[1]] : [input];
  const isVersioned = typeof input === "object" && input !== null && "value" in input;
  return isVersioned ? [input, input.value] : [input];
}
