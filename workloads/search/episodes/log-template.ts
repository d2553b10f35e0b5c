const charsMax = 100;
/** Numbers, ids, addresses and the names in dates. */
const variable =
  /[\w.:-]*\d[\w.:-]*|\*|\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g;

/** A line with `*` for the parts that vary, such as `became leader in term *`. A structured log gives its message. Null if no word is left. */
export function templateOf(line: string): string | null {
  const start = line.slice(0, 600);
  const message = /\b(?:msg|message)"?[:=] ?"((?:[^"\\]|\\.)+)"/.exec(start)?.[1] ?? start;
  const template = message
    .replace(variable, "*")
    .replace(/\*[^\p{L}]*\*/gu, "*")
    .replace(/[\s\p{C}]+/gu, (gap) => (gap.replaceAll(" ", "") === "" ? " " : "*"))
    .replace(/^[^\p{L}]+/u, "")
    .slice(0, charsMax)
    .trim();
  return /\p{L}{3}/u.test(template) ? template : null;
}

/** A pattern for the lines of a template. It has only the three longest fixed parts, so that it is quick to match. */
export function patternOf(template: string): string {
  const parts = template.split("*").map((part) => part.trim());
  const longest = parts.toSorted((one, other) => other.length - one.length).slice(0, 3);
  return [...new Set(parts)]
    .filter((part) => part !== "" && longest.includes(part))
    .map((part) => part.replace(/[\\^$.|?+()[\]{}]/g, "\\$&").replaceAll(" ", " +"))
    .join(".*");
}
