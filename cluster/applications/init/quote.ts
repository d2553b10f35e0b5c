// A description is untrusted, and the templates of a system file are JavaScript. All text from a description
// reaches a template, a comment or the terminal through one of these functions.

/** A whole template that yields exactly this text. */
export function literal(text: string): string {
  return text.replaceAll("${", () => "$${");
}

/** Text for a URL in a template. A final `$` is encoded, because it would escape an expression that follows. */
export function urlText(text: string): string {
  return text.replace(/[^\w\-.~/:@,;=()%$]|\$$/gu, (one) =>
    Buffer.from(one).toString("hex").toUpperCase().replace(/../g, "%$&"),
  );
}

/** An expression for a nested field. It does not throw for an error response, which lacks the outer fields. */
export function member(owner: string, path: readonly (string | number)[]): string {
  const steps = path.map((name, at) =>
    /^[a-z_]\w*$/i.test(`${name}`)
      ? `${at > 0 ? "?" : ""}.${name}`
      : `${at > 0 ? "?." : ""}[${JSON.stringify(name)}]`,
  );
  return owner + steps.join("");
}

/** A name in camel case, of ASCII letters and digits. It may be a reserved word. */
export function identifier(...texts: readonly string[]): string {
  const words = texts.join(" ").match(/[A-Z]?[a-z][a-z\d]*|[A-Z][A-Z\d]*(?![a-z])/g) ?? ["item"];
  return words
    .join(" ")
    .toLowerCase()
    .replace(/ (.)/g, (_, letter: string) => letter.toUpperCase());
}

/** One line without control characters. */
export function shortLine(text: string): string {
  return text.replace(/[\p{C}\p{Zl}\p{Zp}]+/gu, " ").slice(0, 300);
}

/** The template for an expression that Whitewater built. */
export function embed(expression: string): string {
  return `\${${expression}}`;
}

export function uuidExpression(source: string): string {
  return `'00000000-0000-4000-8000-' + ${source}.replace(/[^0-9]/g, '').padStart(12, '0')`;
}
