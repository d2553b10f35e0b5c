// A layered layout (Sugiyama et al. 1981). Services take the even columns. An edge takes a cell in each column that it
// crosses, so that it never passes behind a service, and its label has a cell of its own.

type Edge = { readonly caller: string; readonly callee: string };
export type Cell = { readonly column: number; row: number; readonly neighbours: Cell[] };
type Layout = { boxes: Map<string, Cell>; routes: Cell[][]; columns: number; rows: number };

/** Rows are centred on 0. Each route leads from the caller's cell to the callee's. The first name stands alone on the left. */
export function layOutGraph(names: readonly string[], edges: readonly Edge[]): Layout {
  const layers = layersOf(names, edges);
  const columns: Cell[][] = [];
  const addCell = (column: number): Cell => {
    const cell = { column, row: 0, neighbours: [] };
    columns[column] = [...(columns[column] ?? []), cell];
    return cell;
  };
  const boxes = new Map(names.map((name) => [name, addCell(2 * (layers.get(name) ?? 0))]));
  const routes = edges.map(({ caller, callee }) => {
    const [from, to] = [boxes.get(caller), boxes.get(callee)];
    if (from === undefined || to === undefined) return [];
    const step = to.column < from.column ? -1 : 1;
    const length = Math.max(1, Math.abs(to.column - from.column) - 1);
    const between = Array.from({ length }, (_, at) => addCell(from.column + step * (at + 1)));
    const route = [from, ...between, to];
    for (const [at, cell] of route.entries())
      cell.neighbours.push(...route.filter((_, other) => Math.abs(other - at) === 1));
    return route;
  });
  const filled = columns.filter(Boolean);
  for (const side of [-1, 1, -1, 1, -1])
    for (const cells of side < 0 ? filled : filled.toReversed()) arrange(cells, side);
  const rows = Math.max(...filled.map(({ length }) => length));
  return { boxes, routes, columns: columns.length, rows };
}

/** Sorts a column by the mean row of each cell's neighbours on one side, which removes most crossings. */
function arrange(cells: Cell[], side: number): void {
  const mean = ({ column, row, neighbours }: Cell): number => {
    const near = neighbours.filter((other) => other.column === column + side);
    return near.length === 0 ? row : near.reduce((sum, one) => sum + one.row, 0) / near.length;
  };
  cells.sort((a, b) => mean(a) - mean(b));
  for (const [at, cell] of cells.entries()) cell.row = at - (cells.length - 1) / 2;
}

/** A callee stands to the right of its callers, except on an edge that closes a cycle or leads back to an entry. */
function layersOf(names: readonly string[], edges: readonly Edge[]): Map<string, number> {
  const calleesOf = (name?: string) => edges.flatMap((e) => (e.caller === name ? e.callee : []));
  const callersOf = (name: string) => edges.flatMap((e) => (e.callee === name ? e.caller : []));
  const seen = new Set<string>();
  const order: string[] = [];
  const visit = (name: string): void => {
    if (seen.has(name)) return;
    seen.add(name);
    calleesOf(name).forEach(visit);
    order.unshift(name);
  };
  names.forEach(visit);
  const layers = new Map(calleesOf(names[0]).map((entry) => [entry, 1]));
  const layerOf = (name: string) => layers.get(name) ?? 0;
  for (const name of order.filter((one) => one !== names[0] && !layers.has(one)))
    layers.set(name, 1 + Math.max(0, ...callersOf(name).map(layerOf)));
  // Nobody calls a worker, so it moves next to its callees.
  for (const { caller } of edges.filter((edge) => callersOf(edge.caller).length === 0))
    layers.set(caller, Math.max(layerOf(caller), Math.min(...calleesOf(caller).map(layerOf)) - 1));
  return layers;
}
