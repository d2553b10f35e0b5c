import type { VNode } from "preact";
import type { Phase } from "../../operations/load-structure.ts";
import { phaseCells, phaseColumns } from "../../wording/phase-table.ts";

type Props = { readonly phases: readonly Phase[]; readonly onShow: (phase: Phase) => void };

export function Phases({ phases, onShow }: Props): VNode | null {
  if (phases.length === 0) return null;
  return (
    <section id="phases" aria-labelledby="phases-title">
      <h2 id="phases-title">Phases</h2>
      <p class="hint">
        An operation belongs to the phase in which it was invoked. Expected rejections, such as
        version conflicts, are not errors. The p99 latency excludes errors.
      </p>
      <div class="scroll">
        <table>
          <thead>
            <tr>
              {phaseColumns.map((title, column) => (
                <th key={title} class={column > 0 ? "number" : undefined}>
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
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
          </tbody>
        </table>
      </div>
    </section>
  );
}
