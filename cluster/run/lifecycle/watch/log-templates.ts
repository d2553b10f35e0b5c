import { hideSecrets } from "../../../interfaces/secrets/secrets.ts";
import { redactFile } from "../../../systems/archive/redact.ts";

/** A log with random words would have no end of them. */
export const templatesMax = 2000;
const [charsMax, lineCharsMax] = [100, 4096];
/** Numbers, ids, addresses and the names in dates. */
const variable =
  /[\w.:-]*\d[\w.:-]*|\*|\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g;

/** A line with `*` for the parts that vary, such as `became leader in term *`. A structured log gives its message. Null if no word is left. */
function templateOf(line: string): string | null {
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

/** How often each of these errors of clients occurs, by its template. */
export function countErrors(errors: readonly string[]): Record<string, number> {
  const counts = new Map<string, number>();
  for (const [template, [first = "", ...others]] of Map.groupBy(errors, templateOf)) {
    const masked = template && maskedTemplateOf(hideSecrets(first));
    if (masked) counts.set(masked, (counts.get(masked) ?? 0) + 1 + others.length);
  }
  return Object.fromEntries([...counts].slice(0, templatesMax));
}

/** Templates are published with the campaign, so they must not have a password that no file declares. */
function maskedTemplateOf(line: string): string | null {
  return templateOf(redactFile("", line.slice(0, lineCharsMax)));
}

/** Collects the templates of a run's log lines. New templates show that a search still reaches new behaviour. */
export class LogTemplates {
  readonly #masked = new Map<string, string | null>();

  readonly add = (line: string): void => {
    const template = templateOf(line);
    if (template === null || this.#masked.has(template) || this.#masked.size >= templatesMax)
      return;
    this.#masked.set(template, maskedTemplateOf(line));
  };

  list(): string[] {
    return [...new Set(this.#masked.values())].filter((one) => one !== null);
  }
}
