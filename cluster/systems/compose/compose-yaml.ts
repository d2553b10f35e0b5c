import {
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  parseDocument,
  type YAMLMap,
} from "yaml";
import { throwIfAny, WorkloadError } from "../../../workloads/src/yaml/workload-error.ts";
import { parseYamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import type { Place, Scope, Tree } from "./compose-tree.ts";

type Entry = { readonly key: unknown; readonly value: unknown };

/** An unquoted date, which Compose reformats. */
export class UnquotedDate {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  toString(): string {
    return this.text;
  }
}

/**
 * Parses YAML as Compose does: with its rules for numbers, with merge keys, and with `!reset`. A merged key is located
 * where it is written. Throws a `WorkloadError` for invalid YAML.
 */
export function parseComposeYaml(file: string, text: string, scope: Scope): Tree {
  throwIfAny(parseYamlSource(file, text, "compose").problems);
  const lineCounter = new LineCounter();
  // The failsafe schema leaves every scalar a string.
  const options = { schema: "failsafe", lineCounter };
  const document = parseDocument(text.replace(/\r(?!\n)/g, "\n"), options);
  const resolve = (node: unknown): unknown => (isAlias(node) ? node.resolve(document) : node);

  function entriesOf(map: YAMLMap, resets: string[]): Map<string, Entry> {
    const entries = new Map<string, Entry>();
    for (const pair of map.items) {
      const name = String(resolve(pair.key));
      const value = resolve(pair.value);
      const tag = isNode(value) && value.tag;
      if (tag === "!reset" || tag === "!override") resets.push(name);
      if (tag === "!reset") continue;
      if (name !== "<<") {
        entries.set(name, pair);
        continue;
      }
      const merged = (isSeq(value) ? value.items.map(resolve) : [value]).filter(isMap);
      for (const [name, entry] of merged.flatMap((other) => [...entriesOf(other, resets)])) {
        if (!entries.has(name)) entries.set(name, entry);
      }
    }
    return entries;
  }

  function placeOf(node: unknown): Place {
    const { line, col } = lineCounter.linePos(isNode(node) ? (node.range?.[0] ?? 0) : 0);
    return { file, line: Math.max(1, line), column: Math.max(1, col) };
  }

  function convert(written: unknown, key: unknown = written): Tree {
    const node = resolve(written);
    const origin = { keyAt: placeOf(key), valueAt: placeOf(written ?? key), scope };
    if (isSeq(node)) return { ...origin, value: node.items.map((item) => convert(item)) };
    if (isMap(node)) {
      const [value, resets] = [new Map<string, Tree>(), [] as string[]];
      for (const [name, at] of entriesOf(node, resets)) value.set(name, convert(at.value, at.key));
      return { ...origin, value, resets };
    }
    if (!isScalar(node)) return { ...origin, value: null };
    const isPlain = node.type === "PLAIN" && node.tag !== "tag:yaml.org,2002:str";
    return { ...origin, value: isPlain ? readPlain(String(node.value ?? "")) : node.value };
  }

  const root = convert(document.contents);
  if (root.value === null || root.value instanceof Map) return root;
  throw new WorkloadError([{ ...root.keyAt, message: "expected a mapping with `services`" }]);
}

/** A number that JavaScript would print differently from Compose becomes the string that Compose prints. */
function readPlain(text: string): unknown {
  if (/^(|~|null|Null|NULL)$/.test(text)) return null;
  if (/^(true|True|TRUE|false|False|FALSE)$/.test(text)) return /^t/i.test(text);
  if (/^\d{4}-\d\d?-\d\d?([Tt ]\d\d?:\d\d?:\d\d?\S*)?$/.test(text)) return new UnquotedDate(text);
  if (!/^[-+.\d]/.test(text)) return text;
  const digits = text.replaceAll("_", "");
  const [, sign, whole] = /^([-+]?)(0x[\da-f]+|0b[01]+|0o?[0-7]+|0|[1-9]\d*)$/i.exec(digits) ?? [];
  if (whole !== undefined) {
    // A leading zero means octal, as in `mode: 0755`.
    const value = BigInt(whole.replace(/^0(?=\d)/, "0o")) * (sign === "-" ? -1n : 1n);
    if (Number.isSafeInteger(Number(value))) return Number(value);
    if (value >= -(2n ** 63n) && value < 2n ** 64n) return String(value);
  }
  if (!/^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.test(digits)) return text;
  const value = Number(digits);
  if (!Number.isFinite(value)) return text;
  const hasExponent = Math.abs(value) >= 1e6 || (value !== 0 && Math.abs(value) < 1e-4);
  return hasExponent ? value.toExponential().replace(/(?<=e[-+])\d$/, "0$&") : value;
}
