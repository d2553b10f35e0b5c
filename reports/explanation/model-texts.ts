// A model describes its states and its reasons in free text, and users write models too. These functions shorten such a
// text for a report. They decide no class and no name, and they leave a text of another form as it is.
import { withClients } from "../wording/describe.ts";
import { inCurrentWords } from "./older-results.ts";

/** A checker's text without its positions and its final period. */
export function inWords(text: string): string {
  return inCurrentWords(text)
    .replace(/\.\s*$/, "")
    .replace(/ at index \d+| \(index \d+\)/g, "")
    .replace(/\b(\d+)000 ms\b/g, "$1 s");
}

type ReasonParts = {
  readonly whole: string;
  /** What follows `, but`. */
  readonly objection: string;
  /** What follows the name of the operation, if the reason begins with one. */
  readonly predicate: string | undefined;
  readonly namesIndexes: boolean;
};

export function partsOfReason(reason = ""): ReasonParts {
  const whole = inWords(reason);
  const [, rest] = /^\w+ at index \d+ (.+)$/.exec(reason) ?? [];
  const predicate = rest && inWords(rest).replace(/"([\w.:/-]+)"/g, "$1");
  const objection = whole.replace(/^.*?, but /, "");
  return { whole, objection, predicate, namesIndexes: /\bindex/.test(whole) };
}

/** A model's description of a state, in the notation of the page. */
export function stateInWords(state: string): string {
  return withClients(state).replace(/^"([\w.:/-]+)" at version (\d+)$/, "$1 (version $2)");
}
