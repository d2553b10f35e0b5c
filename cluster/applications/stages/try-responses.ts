import { printable } from "../../../reports/wording/describe.ts";
import { plainText } from "../../interfaces/utilities/plain-text.ts";

/** A response without its ids and times, which differ in each repeat. A leading status remains. */
export function gistOf(response: string): string {
  return response.replace(/[\w-]+/g, (word, at) => (at > 0 && /\d/.test(word) ? "" : word));
}

/** Returns a function that prints a line about a lookup, unless it has printed one like it for the same operation. */
export function createLookupLog(say: (line: string) => void): (f: string, line: string) => void {
  const printed = new Set<string>();
  return (f, line) => {
    const gist = `${f} ${gistOf(line)}`;
    if (!printed.has(gist)) say(`    ${printable(plainText(line))}`);
    printed.add(gist);
  };
}
