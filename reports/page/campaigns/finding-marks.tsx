import type { VNode } from "preact";
import type { Finding } from "../../campaign/findings/findings-over.ts";

/** A finding's name without its subject, capitalized. */
export function titleOfFinding({ name }: Finding): string {
  const title = name.slice(name.indexOf(", ") + 2);
  return title.charAt(0).toUpperCase() + title.slice(1);
}

const tags = {
  new: ["tag", "new"],
  back: ["tag", "regression"],
  worse: ["tag", "more frequent"],
  known: null,
  missing: ["tag quiet", "not seen, too few runs to rule out"],
  gone: ["tag quiet", "gone"],
} as const;

/** A finding's state in the latest campaign. Renders nothing if it is unchanged. */
export function StateTag({ finding }: { finding: Finding }): VNode | null {
  const tag = tags[finding.state];
  return tag === null ? null : <span class={tag[0]}>{tag[1]}</span>;
}
