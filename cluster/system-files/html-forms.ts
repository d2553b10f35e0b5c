const tag = /<(?:input|meta)\s(?:"[^"]*"|'[^']*'|[^"'<>])*>/gi;
const attribute = /\s([\w:-]+)\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s>]+))/g;
const entities: Readonly<Record<string, string>> = {
  amp: "&",
  lt: "<",
  gt: ">",
  quot: '"',
  apos: "'",
};

/** The value of the first `input` or `meta` element with this name, or null. */
export function findField(html: string, name: string): string | null {
  const field = fieldsIn(html).find((one) => one.get("name") === name);
  const text = field?.get("value") ?? field?.get("content");
  return text === undefined ? null : decode(text);
}

export function asksForPassword(html: string): boolean {
  return fieldsIn(html).some((one) => one.get("type")?.toLowerCase() === "password");
}

/** The names of a page's `input` and `meta` elements. They tell a login form from other forms with a password. */
export function fieldNames(html: string): string {
  return fieldsIn(html)
    .flatMap((one) => one.get("name") ?? [])
    .join(" ");
}

/** What a person would read on a page. Its markup would fill a message, and may hold tokens. Other text stays as it is. */
export function visibleText(text: string): string {
  if (!/^\s*<(!doctype html|html|form)/i.test(text)) return text;
  return decode(text.replace(/<(script|style)\b[\s\S]*?<\/\1>|<[^<>]*>/gi, " "));
}

function fieldsIn(html: string): Map<string, string>[] {
  return (html.match(tag) ?? []).map((text) => {
    const found = [...text.matchAll(attribute)];
    return new Map(found.map(([, name = "", ...forms]) => [name.toLowerCase(), forms.join("")]));
  });
}

function decode(text: string): string {
  return text.replace(/&(?:#(x[\da-f]{1,5}|\d{1,6})|(\w+));/gi, (whole, code, name) =>
    code === undefined ? (entities[name] ?? whole) : String.fromCodePoint(Number(`0${code}`)),
  );
}
