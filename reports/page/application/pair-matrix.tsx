import type { VNode } from "preact";
import type { PairMatrix } from "../../explanation/by-checker/pair-matrix.ts";
import { statusWords } from "../../explanation/by-checker/trial-view.ts";
import { Table } from "../shared/table.tsx";
import { tones } from "./status.tsx";

const marks = { broken: "✕", undecided: "?", held: "✓", partial: "◐", untested: "○" };

/** Each two operations, with a mark for what their races showed. The number of a finding opens it. */
export function Matrix(props: {
  readonly matrix: PairMatrix;
  readonly onFinding: (number: number) => void;
}): VNode {
  const { columns, rows } = props.matrix;
  const legend = Object.entries(marks).map(
    ([status, mark]) => `${mark} ${statusWords[status as keyof typeof marks]}`,
  );
  const head = columns.map((name) => (
    <th key={name} title={name}>
      <span>{name}</span>
    </th>
  ));
  return (
    <Table
      class="pair-matrix"
      caption={`${legend.join(" · ")} · empty: not paired. A number is that of the finding. Each entry covers all kinds of race. {step} is the result of that step.`}
      head={[<td key="" />, ...head]}
    >
      {rows.map(([row, cells]) => (
        <tr key={row}>
          <th scope="row" title={row}>
            {row}
          </th>
          {cells.map((cell, column) => (
            <td key={column} class={cell ? tones[cell.status] : ""} title={cell?.title}>
              {cell?.finding ? (
                <button type="button" onClick={() => props.onFinding(cell.finding ?? 1)}>
                  ✕{cell.finding}
                </button>
              ) : (
                cell && (
                  <span role="img" aria-label={statusWords[cell.status]}>
                    {marks[cell.status]}
                  </span>
                )
              )}
            </td>
          ))}
        </tr>
      ))}
    </Table>
  );
}
