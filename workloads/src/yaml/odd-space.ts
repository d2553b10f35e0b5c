import { type Document, isScalar, visit } from "yaml";
import type { Refusal } from "./nesting.ts";

const noBreakSpace = "\u00a0";

/**
 * Finds the first text that looks harmless but breaks a file: a tab that indents a line, a no-break space (which becomes part
 * of a key), or a code fence copied from Markdown. It may be the cause of every other error in the file. Returns null if there
 * is none.
 */
export function oddSpace(document: Document, text: string): Refusal | null {
  const tabs = document.errors.filter(({ code }) => code === "TAB_AS_INDENT");
  const [tab] = tabs;
  if (tab !== undefined) {
    const lines = tabs.length === 1 ? "" : ` here and in ${tabs.length - 1} more lines`;
    return { offset: tab.pos[0], message: `expected spaces for indentation, got a tab${lines}` };
  }
  const fence = document.errors.length > 0 ? text.search(/^```/m) : -1;
  if (fence >= 0) {
    const message =
      "expected YAML, got a Markdown code fence; remove the lines that start with ```";
    return { offset: fence, message };
  }
  const offset = spaceInKey(document, text);
  if (offset === null) return null;
  return {
    offset,
    message: "expected a space, got a no-break space (U+00A0); replace it with a normal space",
  };
}

function spaceInKey(document: Document, text: string): number | null {
  let offset: number | null = null;
  visit(document, {
    Pair: (_, { key }) => {
      if (!isScalar(key) || key.type !== "PLAIN" || !key.source?.includes(noBreakSpace)) return;
      offset = text.indexOf(noBreakSpace, key.range?.[0] ?? 0);
      return visit.BREAK;
    },
  });
  return offset;
}
