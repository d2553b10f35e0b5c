import type { AnomalyDetail } from "porcupine-ts";

/** Classifies the error that a node printed when it exited. That text is all that leaves the node's process. */
export function exitDetail(reason: string): Extract<AnomalyDetail, { readonly kind: "exit" }> {
  const [, base, covered] =
    /begins after index (\d+), but the snapshot ends at (\d+)/.exec(reason) ?? [];
  const exit = { kind: "exit", reason, isCorrupt: /\bcorrupt\b/.test(reason) } as const;
  if (base === undefined) return exit;
  return { ...exit, gap: { from: Number(covered) + 1, to: Number(base) } };
}
