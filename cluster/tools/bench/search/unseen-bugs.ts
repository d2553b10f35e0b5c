import { readFileSync } from "node:fs";

/** A one-line mistake in a built-in system. Only `id` and `subject` may be shown without `--reveal`. */
export type UnseenBug = {
  readonly id: string;
  readonly subject: string;
  readonly file: string;
  readonly find: string;
  readonly replacement: string;
  readonly guarantee: string;
  readonly scenario: string;
};

export const unseenBugs: readonly UnseenBug[] = JSON.parse(
  readFileSync(new URL("./unseen-bugs.json", import.meta.url), "utf8"),
);

/** Returns the source with the bug in it, or null unless the text to replace occurs exactly once. */
export function withBug(
  source: string,
  { find, replacement }: Pick<UnseenBug, "find" | "replacement">,
): string | null {
  const parts = source.split(find);
  return parts.length === 2 ? parts.join(replacement) : null;
}
