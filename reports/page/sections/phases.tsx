import type { VNode } from "preact";
import type { Phase } from "../../operations/load-structure.ts";
import { phaseCells, phaseColumns } from "../../wording/phase-table.ts";
import { numeric, Section, Table } from "../shared/table.tsx";

type Props = { readonly phases: readonly Phase[]; readonly onShow: (phase: Phase) => void };

export function Phases({ phases, onShow }: Props): VNode | null {
  if (phases.length === 0) return null;
  return (
    <Section id="phases" title="Phases">
      <p class="hint">
        An operation belongs to the phase in which it was invoked. Expected rejections, such as
        version conflicts, are not errors. The p99 latency excludes errors.
      </p>
      <Table head={phaseColumns.map((title, column) => (column > 0 ? numeric(title) : title))}>
        {phases.map((phase) => (
          <tr key={phase.firstIndex}>
            <th scope="row">
              <button
                type="button"
                class="link"
                title="Show on the timeline"
                onClick={() => onShow(phase)}
              >
                {phase.name}
              </button>
            </th>
            {phaseCells(phase)
              .slice(1)
              .map((cell, column) => (
                <td key={column} class="number">
                  {cell}
                </td>
              ))}
          </tr>
        ))}
      </Table>
    </Section>
  );
}
