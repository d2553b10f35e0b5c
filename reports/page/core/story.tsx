import type { Story } from "porcupine-ts";
import type { VNode } from "preact";
import { formatPlace, printable } from "../../wording/describe.ts";

/** Each participant's actions in its own column. A column is shaded while its participant waits. */
export function StoryTable({ story }: { readonly story: Story }): VNode {
  const { title, axis = "Time", columns, rows } = story;
  const markOf = (row: number, column: number): string => {
    const cell = rows[row]?.cells[column];
    if (cell != null) return cell.mark ?? "";
    return row > 0 && markOf(row - 1, column) === "waits" ? "waits" : "";
  };
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: on a narrow screen the keyboard has to scroll it
    <div class="scroll" tabIndex={0}>
      <table class="records story">
        <caption>{printable(title)}</caption>
        <thead>
          <tr>
            <th class="number">{printable(axis)}</th>
            {columns.map((column) => (
              <th key={column}>{printable(column)}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ at, cells }, row) => (
            <tr key={row}>
              <td class="number">{formatPlace(at)}</td>
              {cells.map((cell, column) => (
                <td key={column} class={markOf(row, column)}>
                  {cell?.mark === "wrong" && "◆ "}
                  {printable(cell?.text ?? "")}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
