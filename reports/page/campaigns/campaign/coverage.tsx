import type { VNode } from "preact";
import { phases } from "../../../campaign/coverage.ts";
import type { CoverageCell, CoverageGrid } from "../../../campaign/coverage-grid.ts";
import { marginMs } from "../../../campaign/event-coverage.ts";
import { reachedInWords, type SystemEvents } from "../../../campaign/unreached-events.ts";
import { formatCount, plural } from "../../../wording/describe.ts";
import { DataTable, Section } from "../../shared/table.tsx";

const phaseTitles = { steady: "steady", election: "election", overlap: "other fault" } as const;

/** Which faults hit which roles in which phases. Combinations that never occurred are highlighted. */
export function CoverageSection({ grid }: { grid: CoverageGrid }): VNode | null {
  if (grid.rows.length === 0) return null;
  return (
    <Section
      id="coverage"
      title="Coverage"
      note={
        grid.never === 0
          ? "every fault hit every role in every phase"
          : `${grid.never} of ${grid.reachable} combinations never occurred`
      }
    >
      <div class="scroll">
        <table class="coverage">
          <thead>
            <tr>
              <th rowSpan={2}>Fault</th>
              {grid.roles.map((role) => (
                <th key={role} colSpan={phases.length} scope="colgroup">
                  hit a {role === "no-role" ? "node without a role" : role}
                </th>
              ))}
              <th rowSpan={2} class="number">
                Injected
              </th>
              <th rowSpan={2} class="number">
                No effect
              </th>
              <th rowSpan={2} class="number">
                Skipped
              </th>
            </tr>
            <tr>
              {grid.roles.flatMap((role) =>
                phases.map((phase) => (
                  <th key={`${role} ${phase}`} class="number">
                    {phaseTitles[phase]}
                  </th>
                )),
              )}
            </tr>
          </thead>
          <tbody>
            {grid.rows.map(({ fault, counts, cells }) => (
              <tr key={fault}>
                <th scope="row">{fault}</th>
                {cells.map((cell) => (
                  <Covered key={`${cell.role} ${cell.phase}`} fault={fault} cell={cell} />
                ))}
                <td class="number">{formatCount(counts.injected)}</td>
                <td class="number">{formatCount(counts.injected - counts.effective)}</td>
                <td class="number">{formatCount(counts.skipped)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="hint">
        The table counts faults that took effect, by the role that the target had at injection.
        Election: the newest term had no leader. Other fault: another fault was active. An injection
        can count in both.
      </p>
    </Section>
  );
}

/** The protocol events that no simulated run reached, at all or together with a fault. */
export function EventsSection({ systems }: { systems: readonly SystemEvents[] }): VNode | null {
  if (systems.length === 0) return null;
  return (
    <Section id="events" title="Unreached events">
      {systems.map((system) => (
        <Unreached key={system.subject} system={system} isOpen={systems.length === 1} />
      ))}
      <p class="hint">
        An event and a fault form a pair if the event happened on an affected node during the fault,
        or within {marginMs} ms of it. To reach a pair, run more seeds or trigger the fault on that
        event.
      </p>
    </Section>
  );
}

function Unreached({ system, isOpen }: { system: SystemEvents; isOpen: boolean }): VNode {
  const { subject, runs, kinds, pairs } = system;
  const rows = Object.entries({
    "with or without faults": kinds.unreached,
    ...pairs.unreached,
  }).filter(([, events]) => events.length > 0);
  const counts = `${subject} reached ${reachedInWords(system)} in ${plural(runs, "run")}`;
  if (rows.length === 0) return <p>{counts}</p>;
  return (
    <details open={isOpen}>
      <summary>{counts}</summary>
      <DataTable
        head={["Fault", "Events never reached"]}
        rowHead={0}
        rows={rows.map(([fault, events]) => [fault, events.join(", ")])}
      />
    </details>
  );
}

function Covered({ fault, cell }: { fault: string; cell: CoverageCell }): VNode {
  const where = `${fault}, ${cell.role}, ${phaseTitles[cell.phase]}`;
  if (cell.count > 0) {
    // Four levels make tens and thousands distinguishable at a glance.
    const level = Math.min(4, 1 + Math.floor(Math.log10(cell.count)));
    return (
      <td class={`number covered level-${level}`} title={`${where}: ${cell.count}`}>
        {formatCount(cell.count)}
      </td>
    );
  }
  if (!cell.isReachable || cell.role === "no-role") {
    return (
      <td class="number hint" title={`${where}: not applicable`}>
        –
      </td>
    );
  }
  return (
    <td class="number never" title={`${where}: never occurred`}>
      never
    </td>
  );
}
