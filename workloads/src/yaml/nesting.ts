import { type Document, isAlias, isCollection, isNode, isPair, Lexer, Parser } from "yaml";

/** Far more than any real file needs, and far less than what overflows the stack of a recursive reader. */
const levelsMax = 100;

export type Refusal = { readonly offset: number; readonly message: string };

const tooDeep = `expected at most ${levelsMax} levels of nested lists and mappings, got more`;

/** Finds where the text nests too deeply. It stops reading there, so run it before the text is parsed. */
export function findDeepText(text: string): Refusal | null {
  const parser = new Parser();
  for (const token of new Lexer().lex(text)) {
    Array.from(parser.next(token));
    // The stack also holds the document and a scalar. `findDeepValue` applies the exact limit.
    if (parser.stack.length > levelsMax + 2) return { offset: parser.offset, message: tooDeep };
  }
  return null;
}

/** Finds an alias inside its own anchor, or a value that nests too deeply once its aliases are resolved. */
export function findDeepValue(document: Document): Refusal | null {
  /** The height of each anchored node. It is null while the walk is inside the node. */
  const heights = new Map<string, { height: number | null }>();
  let refusal: Refusal | null = null;

  function heightOf(node: unknown, depth: number): number {
    if (isPair(node)) return Math.max(heightOf(node.key, depth), heightOf(node.value, depth));
    if (!isNode(node)) return 0;
    const offset = node.range?.[0] ?? 0;
    if (isCollection(node) && depth >= levelsMax) refusal ??= { offset, message: tooDeep };
    if (isAlias(node)) {
      const { height = 0 } = heights.get(node.source) ?? {};
      const cycle = `*${node.source} is inside its own anchor &${node.source}: a value cannot contain itself`;
      if (height === null) refusal ??= { offset, message: cycle };
      else if (depth + height > levelsMax) refusal ??= { offset, message: tooDeep };
      return height ?? 0;
    }
    const entry: { height: number | null } = { height: null };
    if (node.anchor !== undefined) heights.set(node.anchor, entry);
    const items: readonly unknown[] = isCollection(node) ? node.items : [];
    const highest = items.reduce<number>(
      (max, item) => Math.max(max, heightOf(item, depth + 1)),
      0,
    );
    entry.height = isCollection(node) ? highest + 1 : 0;
    return entry.height;
  }

  heightOf(document.contents, 0);
  return refusal;
}
