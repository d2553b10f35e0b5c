import type { Graph } from "./graph.ts";

/**
 * The strongly connected components of two or more vertices (Tarjan 1972), over edges of the kinds in `mask`. These edges form
 * a cycle iff such a component exists. Linear, and without recursion.
 */
export function components({ count, offsets, targets, kinds }: Graph, mask: number): Int32Array[] {
  const found: Int32Array[] = [];
  /** 1 + the order in which the vertex was visited; `done` once its component is known. */
  const order = new Int32Array(count);
  const lowest = new Int32Array(count);
  const next = new Int32Array(count);
  const path = new Int32Array(count);
  const open = new Int32Array(count);
  const done = 0x7fff_ffff;
  let met = 0;
  let openCount = 0;
  for (let root = 0; root < count; root++) {
    if (order[root] !== 0) continue;
    let depth = 0;
    path[0] = root;
    next[root] = offsets[root] as number;
    order[root] = lowest[root] = ++met;
    open[openCount++] = root;
    while (depth >= 0) {
      const v = path[depth] as number;
      const end = offsets[v + 1] as number;
      let low = lowest[v] as number;
      let edge = next[v] as number;
      let child = -1;
      for (; edge < end; edge++) {
        if (((kinds[edge] as number) & mask) === 0) continue;
        const target = targets[edge] as number;
        const seen = order[target] as number;
        if (seen === 0) {
          child = target;
          break;
        }
        if (seen < low) low = seen;
      }
      lowest[v] = low;
      next[v] = edge + 1;
      if (child !== -1) {
        path[++depth] = child;
        next[child] = offsets[child] as number;
        order[child] = lowest[child] = ++met;
        open[openCount++] = child;
        continue;
      }
      depth--;
      const parent = path[depth] as number;
      if (depth >= 0 && low < (lowest[parent] as number)) lowest[parent] = low;
      if (low !== order[v]) continue;
      const openEnd = openCount;
      do order[open[--openCount] as number] = done;
      while (open[openCount] !== v);
      if (openEnd - openCount > 1) found.push(open.slice(openCount, openEnd));
    }
  }
  return found;
}
