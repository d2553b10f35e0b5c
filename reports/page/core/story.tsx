import type { Story } from "porcupine-ts/internal";
import type { VNode } from "preact";
import { formatPlace, printable } from "../../wording/describe.ts";
import { LogLink } from "../address/links.tsx";
import { numeric, Table } from "../shared/table.tsx";

/**
 * A story is the checker's step-by-step account of an anomaly. Each participant has its own column. A column is shaded while its
 * participant waits.
 */
export function StoryTable({ story }: { readonly story: Story }): VNode {
  const { title, axis = "Time", columns, rows } = story;
  const markOf = (row: number, column: number): string => {
    const cell = rows[row]?.cells[column];
    if (cell != null) return cell.mark ?? "";
    return row > 0 && markOf(row - 1, column) === "waits" ? "waits" : "";
  };
  return (
    <Table
      class="records story"
      caption={printable(title)}
      head={[numeric(printable(axis)), ...columns.map(printable)]}
    >
      {rows.map(({ at, cells }, row) => (
        <tr key={row}>
          <td class="number">
            {typeof at === "number" ? (
              <LogLink at={at}>{formatPlace(at)}</LogLink>
            ) : (
              formatPlace(at)
            )}
          </td>
          {cells.map((cell, column) => (
            <td
              key={column}
              class={markOf(row, column)}
              data-label={printable(columns[column] ?? "")}
            >
              {cell?.mark === "wrong" && "◆ "}
              {cell && printable(cell.text)}
            </td>
          ))}
        </tr>
      ))}
    </Table>
  );
}
