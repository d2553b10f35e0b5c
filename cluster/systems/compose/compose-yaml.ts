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
import type { Diagnostic } from "../../../workloads/yaml/diagnostic.ts";
import { throwIfAny } from "../../../workloads/yaml/workload-error.ts";
import { parseYamlSource, type YamlSource } from "../../../workloads/yaml/yaml-source.ts";

type Entry = { readonly key: unknown; readonly value: unknown };

/** An unquoted date, which Compose reformats. */
export class UnquotedDate {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/**
 * Parses YAML as Compose does: with its rules for numbers, with merge keys, and with `!reset`. A merged key is located
 * where it is written. Throws a `WorkloadError` for invalid YAML.
 */
export function parseComposeYaml(file: string, text: string): Omit<YamlSource, "problems"> {
  throwIfAny(parseYamlSource(file, text, { merge: true }).problems);
  const lineCounter = new LineCounter();
  // The failsafe schema leaves every scalar a string.
  const options = { schema: "failsafe", lineCounter };
  const document = parseDocument(text.replace(/\r(?!\n)/g, "\n"), options);
  const resolve = (node: unknown): unknown => (isAlias(node) ? node.resolve(document) : node);

  function entriesOf(map: YAMLMap): Map<string, Entry> {
    const entries = new Map<string, Entry>();
    for (const pair of map.items) {
      const name = String(resolve(pair.key));
      const value = resolve(pair.value);
      if (isNode(value) && value.tag === "!reset") continue;
      if (name !== "<<") {
        entries.set(name, pair);
        continue;
      }
      const merged = (isSeq(value) ? value.items.map(resolve) : [value]).filter(isMap);
      for (const [name, entry] of merged.flatMap((other) => [...entriesOf(other)])) {
        if (!entries.has(name)) entries.set(name, entry);
      }
    }
    return entries;
  }

  function convert(written: unknown): unknown {
    const node = resolve(written);
    if (isSeq(node)) return node.items.map(convert);
    if (isMap(node)) {
      return Object.fromEntries(
        [...entriesOf(node)].map(([name, at]) => [name, convert(at.value)]),
      );
    }
    if (!isScalar(node)) return null;
    const isPlain = node.type === "PLAIN" && node.tag !== "tag:yaml.org,2002:str";
    return isPlain ? readPlain(String(node.value ?? "")) : node.value;
  }

  function locate({ path, message, at }: Diagnostic): ReturnType<YamlSource["locate"]> {
    let found: Entry = { key: document.contents, value: document.contents };
    let isExact = true;
    for (const step of path) {
      const node = resolve(found.value);
      const item = isSeq(node) ? node.items[Number(step)] : undefined;
      const next = isMap(node) ? entriesOf(node).get(String(step)) : { key: item, value: item };
      isExact = next?.key !== undefined;
      if (next === undefined || !isExact) break;
      found = next;
    }
    const node = isExact && at !== "key" && isNode(found.value) ? found.value : found.key;
    const { line, col } = lineCounter.linePos(isNode(node) ? (node.range?.[0] ?? 0) : 0);
    return { file, line: Math.max(1, line), column: Math.max(1, col), message };
  }

  return { value: convert(document.contents), locate };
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
