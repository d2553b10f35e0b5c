import type { FittedRate } from "../result.ts";

/** Which rate the warm-up chose, and why. */
export function describeFittedRate({ perSecond, bottleneck }: FittedRate): string {
  const rate = perSecond === undefined ? "the default" : `${perSecond}/s`;
  if (bottleneck === undefined) return `${rate}, because the warm-up found no bottleneck`;
  const who = bottleneck.of === "requests" ? "system serves" : `${bottleneck.of} follow`;
  const limit = `the ${who} only about ${bottleneck.perSecond} operations per second`;
  return (perSecond ?? Infinity) < bottleneck.perSecond
    ? `${rate}, because ${limit}`
    : `${rate}, although ${limit}, because a lower rate would test too little. Set \`rate\` to override it`;
}
