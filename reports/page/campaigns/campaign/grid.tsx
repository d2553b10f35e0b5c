import type { VNode } from "preact";
import { type Grid, type GridCell, scheduleName, systemName } from "../../../campaign/cells.ts";
import { classNamed } from "../../../explanation/anomaly-classes.ts";
import { plural } from "../../../wording/describe.ts";
import { Section, Table } from "../../shared/table.tsx";
import { Counts, countsInWords, present, ShareBar } from "../marks.tsx";

/** Workloads and systems by schedules. Selecting a cell filters the runs listed below. */
export function GridSection(props: {
  readonly grid: Grid;
  readonly chosen: string | null;
  readonly onChoose: (key: string | null) => void;
}): VNode {
  const { grid, chosen, onChoose } = props;
  return (
    <Section id="grid" title="Workloads, systems and schedules">
      <Table class="matrix" head={["Workload", ...grid.schedules.map(scheduleName)]}>
        {grid.rows.map((row) => (
          <tr key={`${row.workload} ${row.subject} ${row.bug} ${row.image}`}>
            <th scope="row">
              {row.workload} {systemName(row) !== row.workload && <small>{systemName(row)}</small>}
            </th>
            {row.cells.map((cell, at) => (
              <td key={grid.schedules[at]} class="cell">
                {cell === null ? (
                  <span class="hint" title="not part of this campaign">
                    ·
                  </span>
                ) : (
                  <CellButton cell={cell} chosen={chosen} onChoose={onChoose} />
                )}
              </td>
            ))}
          </tr>
        ))}
      </Table>
    </Section>
  );
}

function CellButton(props: {
  readonly cell: NonNullable<GridCell>;
  readonly chosen: string | null;
  readonly onChoose: (key: string | null) => void;
}): VNode {
  const { cell, chosen, onChoose } = props;
  const isChosen = cell.key === chosen;
  const worst = present(cell.counts)[0] ?? "pending";
  const pending = cell.pending > 0 ? `, ${plural(cell.pending, "run")} pending` : "";
  return (
    <button
      type="button"
      class={`cell-button ${worst}`}
      aria-pressed={isChosen}
      title={`${countsInWords(cell.counts)}${pending}: show these runs`}
      onClick={() => onChoose(isChosen ? null : cell.key)}
    >
      <Counts counts={cell.counts} />
      {cell.classes.map(({ class: name, count }) => (
        <span key={name} class="found-class">
          {classNamed(name).title}
          {cell.classes.length > 1 && ` ${count}`}
        </span>
      ))}
      {cell.pending > 0 && <span class="pending-count">{cell.pending} pending</span>}
      <ShareBar counts={cell.counts} />
    </button>
  );
}
