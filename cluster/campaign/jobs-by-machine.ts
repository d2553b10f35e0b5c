/** In addition to its nodes, a run needs resources for its clients and for the checker. */
const overhead = { cores: 1, bytes: 2 * 2 ** 30 };
const bytesOfNode = 2 ** 29;
/** The clients of all runs share one thread. */
const jobsMax = 4;

/**
 * How many container runs a machine can execute in parallel without competing for cores, at least 1. CPU starvation makes
 * verdicts `unknown`. `nodes` is the node count of the largest run.
 */
export function jobsByMachine(
  nodes: number,
  { cores, freeBytes }: { readonly cores: number; readonly freeBytes: number },
): number {
  const byCores = cores / (nodes + overhead.cores);
  const byMemory = freeBytes / (nodes * bytesOfNode + overhead.bytes);
  return Math.max(1, Math.floor(Math.min(byCores, byMemory, jobsMax)));
}
