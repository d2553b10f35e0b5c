import { printable, truncated } from "../../../reports/wording/describe.ts";
import { plainText } from "../../interfaces/plain-text.ts";

const responseCharsMax = 200;

/** A response without its ids and times, which differ in each repeat. A leading status remains. */
export function gistOf(response: string): string {
  return response.replace(/[\w-]+/g, (word, at) => (at > 0 && /\d/.test(word) ? "" : word));
}

type Lookup = { f: string; request: string; response: string; result: string };

/** Returns a function that prints a lookup, unless it has printed one like it for the same operation. */
export function createLookupLog(say: (line: string) => void): (lookup: Lookup) => void {
  const printed = new Set<string>();
  return ({ f, request, response, result }) => {
    const outcome = `${truncated(response, responseCharsMax)}  ->  ${result}`;
    const gist = `${f} ${gistOf(outcome)}`;
    if (!printed.has(gist)) say(`    ${printable(plainText(`${request}: ${outcome}`))}`);
    printed.add(gist);
  };
}
