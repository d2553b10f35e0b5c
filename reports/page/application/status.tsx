import type { VNode } from "preact";
import { statusWords } from "../../explanation/by-checker/trial-view.ts";

export const tones = {
  broken: "invalid",
  undecided: "unknown",
  untested: "vacuous",
  partial: "vacuous",
  held: "valid",
} as const;

/** The status of a pair, a fault or an interrupted start. */
export function Status({ status }: { readonly status: keyof typeof tones }): VNode {
  return <span class={`chip ${tones[status]}`}>{statusWords[status]}</span>;
}
