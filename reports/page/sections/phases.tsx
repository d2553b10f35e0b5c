import type { VNode } from "preact";
import type { Phase } from "../../operations/load-structure.ts";
import { phaseCells, phaseColumns } from "../../wording/phase-table.ts";
import { Link } from "../address/links.tsx";
import { numeric, Section, Table } from "../shared/table.tsx";

export function Phases({ phases }: { readonly phases: readonly Phase[] }): VNode | null {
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
              <Link to={({ toRange }) => toRange(rangeOf(phase))}>{phase.name}</Link>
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

/** An empty phase still needs a range. */
function rangeOf({ from, to }: Phase) {
  return { from, to: Math.max(to, from + 1e6) };
}
