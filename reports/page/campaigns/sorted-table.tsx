import type { ComponentChildren, VNode } from "preact";
import { plural } from "../../wording/describe.ts";
import { Table } from "../shared/table.tsx";
import type { HashProps } from "./hash-state.ts";

/** A column that can be sorted by. */
export type Column<Row> = {
  readonly id: string;
  readonly title: string;
  readonly isNumber?: boolean;
  /** The sort key. If absent, the column is not sortable. */
  readonly by?: (row: Row) => string | number;
  /** Default: the sort key. */
  readonly show?: (row: Row) => ComponentChildren;
  /** Whether this column holds the row headers. */
  readonly isHead?: true;
};

/** `column` for ascending order, or `-column` for descending. */
type SortOrder = string;

function sortRows<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  order: SortOrder,
): Row[] {
  const isFalling = order.startsWith("-");
  const by = columns.find(({ id }) => id === order.replace(/^-/, ""))?.by;
  if (by === undefined) return [...rows];
  const sign = isFalling ? -1 : 1;
  return [...rows].sort((a, b) => {
    const [left, right] = [by(a), by(b)];
    return left === right ? 0 : (left < right ? -1 : 1) * sign;
  });
}

/** The URL keeps the order in the field `sortField`, and how many rows are shown. */
export function SortedTable<Row>(
  props: HashProps & {
    readonly rows: readonly Row[];
    readonly columns: readonly Column<Row>[];
    readonly sortField?: string;
    readonly usualOrder: SortOrder;
    readonly usualCount: number;
    readonly keyOf: (row: Row) => string;
    readonly compared?: readonly string[];
  },
): VNode {
  const { columns, state, onChange, sortField = "sort" } = props;
  const order = state[sortField] ?? props.usualOrder;
  const count = Math.max(Number(state["rows"]) || 0, props.usualCount);
  const rows = sortRows(props.rows, columns, order).slice(0, count);
  const more = props.rows.length - count;
  return (
    <>
      <Table
        class="sorted"
        head={columns.map((column) => (
          <Head
            key={column.id}
            column={column}
            order={order}
            onOrder={(next) => onChange({ [sortField]: next })}
          />
        ))}
      >
        {rows.map((row) => (
          <tr
            key={props.keyOf(row)}
            class={props.compared?.includes(props.keyOf(row)) ? "compared" : ""}
          >
            {columns.map((column) => {
              const style = column.isNumber === true ? "number" : undefined;
              // On a phone, a row becomes a card whose cells show their column titles.
              const names = { "data-column": column.id, "data-title": column.title };
              const Cell = column.isHead === true ? "th" : "td";
              return (
                <Cell key={column.id} scope={column.isHead && "row"} class={style} {...names}>
                  {(column.show ?? column.by)?.(row)}
                </Cell>
              );
            })}
          </tr>
        ))}
      </Table>
      {more > 0 && (
        <p class="hint">
          and {plural(more, "more row")}{" "}
          <button type="button" class="more" onClick={() => onChange({ rows: `${count * 8}` })}>
            Show more
          </button>
        </p>
      )}
    </>
  );
}

function Head<Row>(props: {
  readonly column: Column<Row>;
  readonly order: SortOrder;
  readonly onOrder: (order: SortOrder) => void;
}): VNode {
  const { column, order } = props;
  const style = column.isNumber === true ? "number" : undefined;
  if (column.by === undefined) return <th class={style}>{column.title}</th>;
  const isRising = order === column.id;
  const isFalling = order === `-${column.id}`;
  const sorted = isRising ? "ascending" : isFalling ? "descending" : "none";
  // Numeric columns sort in descending order first.
  const firstOrder = column.isNumber === true ? `-${column.id}` : column.id;
  const otherOrder = column.isNumber === true ? column.id : `-${column.id}`;
  const next = order === firstOrder ? otherOrder : firstOrder;
  return (
    <th class={style} aria-sort={sorted}>
      <button type="button" class="sort" onClick={() => props.onOrder(next)}>
        {column.title}
        <span class="arrow" aria-hidden="true">
          {isRising ? "▲" : isFalling ? "▼" : ""}
        </span>
      </button>
    </th>
  );
}
