import type { Op } from "./history.ts";

/** Caches a view of a history, because the checks of one run need the same views. A history changes only by growing at its end. */
export function perHistory<View>(build: (ops: readonly Op[]) => View): typeof build {
  const views = new WeakMap<readonly Op[], { readonly count: number; readonly view: View }>();
  return (ops) => {
    const known = views.get(ops);
    if (known?.count === ops.length) return known.view;
    const view = build(ops);
    views.set(ops, { count: ops.length, view });
    return view;
  };
}
