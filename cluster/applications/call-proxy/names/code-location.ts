import { unescape as unescapeUrl } from "node:querystring";
import { clip, shapeOf } from "./shapes.ts";

/** sqlcommenter writes `key='value'` with percent escapes. Rails and marginalia also write `key:value`. */
const tag = /(?:^|,)\s*(\w+)(?:='((?:\\.|[^'\\])*)'|[:=]([^,]*))/g;
const commentLengthMax = 4000;

/** The place in the code that the comments of a query name. Other tags may hold values, so they are never shown. */
export function locationOf(comments: readonly string[]): string | undefined {
  const tags = new Map<string | undefined, string>();
  for (const comment of comments)
    for (const [, key, quoted, plain = ""] of comment.slice(0, commentLengthMax).matchAll(tag))
      tags.set(key, quoted === undefined ? plain.trim() : decode(quoted));
  const file = [tags.get("source_location") ?? tags.get("file"), tags.get("line")];
  const action = [tags.get("controller"), tags.get("action")];
  const location =
    // Ruby adds the method, as in `a.rb:12:in 'save'`.
    file
      .filter(Boolean)
      .join(":")
      .replace(/(:\d+):in\b.*/s, "$1") ||
    action.filter(Boolean).join("#") ||
    tags.get("job") ||
    shapeOf(tags.get("route") ?? "");
  // The end of a long path says more than its start.
  return clip(location.replace(/\p{Cc}/gu, " ").replace(/^.{2,}(.{199})$/s, "…$1")) || undefined;
}

/** Python's drivers get each `%` doubled, and leave it so in a query without parameters. */
function decode(value: string): string {
  const plain = value.replace(/\\(.)/g, "$1").replaceAll("%%", "%").replaceAll("+", " ");
  return unescapeUrl(plain);
}
