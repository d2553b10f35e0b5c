import type { VNode } from "preact";
import { splitCode } from "../../wording/describe.ts";

/** A message, with the parts between backticks as code. */
export function prose(text: string): (string | VNode)[] {
  return splitCode(text).map((part, at) => (at % 2 === 0 ? part : <code key={at}>{part}</code>));
}
