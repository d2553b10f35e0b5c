import { messageOf } from "porcupine-ts/internal";
import {
  type Document,
  type ErrorCode,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  parseDocument,
  visit,
} from "yaml";
import type { Diagnostic, Path } from "./diagnostic.ts";
import { replaceFormerNames } from "./former-names.ts";
import { findDeepText, findDeepValue } from "./nesting.ts";
import { oddSpace } from "./odd-space.ts";
import type { Problem } from "./workload-error.ts";

/** A YAML file as a value that remembers where each part of it was written. */
export type YamlSource = {
  readonly value: unknown;
  /** Syntax errors and duplicate keys; the value is usable only when there are none. */
  readonly problems: readonly Problem[];
  /** Adds the position of the value or its key. If the path does not exist, uses the nearest existing parent. */
  locate(finding: Diagnostic): Problem;
};

/** A command reads a file several times to find its kind and its system, and parsing a megabyte takes seconds. */
let latest: ReturnType<typeof parseText> | undefined;

function parseText(text: string, dialect: Dialect) {
  const deep = findDeepText(text);
  const lines = new LineCounter();
  const options = { lineCounter: lines, prettyErrors: false, merge: dialect === "compose" };
  const document = parseDocument(text.slice(0, deep?.offset), options);
  const odd = deep ?? oddSpace(document, text) ?? findDeepValue(document);
  if (dialect === "test" && odd === null) replaceFormerNames(document);
  return { text, dialect, document, lines, odd };
}

/**
 * - `test`: a workload, campaign, schedule or system file.
 * - `compose`: enables the `<<` key, which merges one mapping into another as defaults.
 * - `findings`: lets a mapping have a key twice. The last value counts.
 */
type Dialect = "test" | "compose" | "findings";

export function parseYamlSource(
  file: string,
  written: string,
  dialect: Dialect = "test",
): YamlSource {
  // In YAML, a lone carriage return ends a line, but the parser does not implement that.
  const text = written.replace(/\r(?!\n)/g, "\n");
  if (latest?.text !== text || latest.dialect !== dialect) latest = parseText(text, dialect);
  const { document, lines, odd } = latest;

  function problem(offset: number, message: string): Problem {
    const { line, col } = lines.linePos(offset);
    return { file, line: Math.max(1, line), column: Math.max(1, col), message };
  }

  function offsetOf(path: Path, at: "key" | undefined): number {
    let node: unknown = document.contents;
    let offset = rangeStart(node);
    for (const [depth, step] of path.entries()) {
      if (isAlias(node)) node = node.resolve(document);
      if (isMap(node)) {
        const pair = node.items.find(({ key }) => isScalar(key) && String(key.value) === step);
        if (pair === undefined) return offset;
        const isLast = depth === path.length - 1;
        const hasText = isNode(pair.value) && !isEmptyScalar(pair.value);
        offset = rangeStart(hasText && !(isLast && at === "key") ? pair.value : pair.key);
        node = pair.value;
      } else if (isSeq(node)) {
        node = node.items[Number(step)];
        offset = isNode(node) ? rangeStart(node) : offset;
      } else {
        return offset;
      }
    }
    return offset;
  }

  const mayRepeat = dialect === "findings";
  const errors = document.errors.filter(({ code }) => !(mayRepeat && code === "DUPLICATE_KEY"));
  const problems =
    odd === null
      ? errors.map(({ code, pos, message }) =>
          problem(pos[0], parserMessage(code, text, pos[0]) ?? message),
        )
      : [problem(odd.offset, odd.message)];
  let value: unknown;
  try {
    // Large Compose files merge nested anchors into dozens of services.
    const maxAliasCount = dialect === "compose" ? 10_000 : 100;
    if (problems.length === 0) value = document.toJS({ maxAliasCount });
  } catch (error) {
    // Aliases without an anchor, and aliases of aliases that would fill the memory.
    problems.push(
      problem(firstAlias(document), `cannot resolve a YAML alias: ${messageOf(error)}`),
    );
  }
  return {
    value,
    problems,
    locate: ({ path, message, at, cause }) => ({
      ...problem(offsetOf(path, at), message),
      ...(cause && { cause }),
    }),
  };
}

/** A value that was never text, so its problems have no position. As in a file, no key is undefined. */
export function sourceOfValue(file: string, value: Mapping): YamlSource {
  const locate = ({ message }: Diagnostic): Problem => ({ file, line: 0, column: 0, message });
  return { value: withoutUndefined(value), problems: [], locate };
}

function withoutUndefined(value: unknown): unknown {
  if (!isMapping(value)) return Array.isArray(value) ? value.map(withoutUndefined) : value;
  const entries = Object.entries(value).filter(([, one]) => one !== undefined);
  return Object.fromEntries(entries.map(([key, one]) => [key, withoutUndefined(one)]));
}

function firstAlias(document: Document): number {
  let offset = 0;
  visit(document, {
    Alias: (_key, node) => {
      offset = rangeStart(node);
      return visit.BREAK;
    },
  });
  return offset;
}

function rangeStart(node: unknown): number {
  return isNode(node) ? (node.range?.[0] ?? 0) : 0;
}

/** For `key:` with no value, the value's position is the end of the line, so the key's position is more useful. */
function isEmptyScalar(node: unknown): boolean {
  return isScalar(node) && node.value === null && (node.source ?? "") === "";
}

export const colonAdvice = "if a colon is part of the text, put the text in quotes";

/** Replaces the parser's messages that refer to its API or to YAML's grammar. */
function parserMessage(code: ErrorCode, text: string, offset: number): string | null {
  if (code === "MULTIPLE_DOCS") return "expected one document in the file, got another after ---";
  const isNested = code === "BLOCK_AS_IMPLICIT_KEY" || code === "BLOCK_IN_FLOW";
  // Wrong indentation has the same code, but its colon is on a later line.
  if (isNested && /^.*:(\s|$)/.test(text.slice(offset)))
    return `expected one value, got another key and colon; ${colonAdvice}`;
  if (code !== "DUPLICATE_KEY") return null;
  const key = /^[^\s:,{}]+/.exec(text.slice(offset))?.[0] ?? "";
  return `${key}: duplicate key; a mapping can have each key only once`;
}

export type Mapping = Readonly<Record<string, unknown>>;

export function isMapping(value: unknown): value is Mapping {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Returns the value if it is a mapping, and an empty mapping otherwise. */
export function mappingIn(value: unknown): Mapping {
  return isMapping(value) ? value : {};
}

export function withoutKeys(mapping: Mapping, keys: readonly string[]): Mapping {
  return Object.fromEntries(Object.entries(mapping).filter(([key]) => !keys.includes(key)));
}

/** Returns the value if it is a list, and an empty list otherwise. */
export function listIn(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
