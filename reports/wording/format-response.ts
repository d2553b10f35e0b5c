import { printable } from "./describe.ts";

/** A string, which may lack its end, an empty container, a list of numbers, punctuation or space. */
const token = /"(?:[^"\\]|\\.)*"?|\{\}|\[[\d,]*\]|[{}[\],:]|\s+/g;
const indentMax = 20;

/** Indents the JSON in `STATUS body`. A parser would refuse a body that was cut, and would round large numbers. */
export function formatResponse(response: string): string {
  const [, status = "", json] = /^(\d+ )?(\{\s*".*|\[\s*[{["].*)$/s.exec(response) ?? [];
  const text = json === undefined ? response : status + indented(json);
  return text.split("\n").map(printable).join("\n");
}

function indented(json: string): string {
  let depth = 0;
  const newLine = (step: number): string => {
    depth = Math.max(0, depth + step);
    return `\n${"  ".repeat(Math.min(depth, indentMax))}`;
  };
  return json.replace(token, (text) => {
    if (text === "{" || text === "[") return text + newLine(1);
    if (text === "}" || text === "]") return newLine(-1) + text;
    if (text === ",") return text + newLine(0);
    return text === ":" ? ": " : text.trim();
  });
}
