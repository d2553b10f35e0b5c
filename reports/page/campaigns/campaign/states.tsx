import type { VNode } from "preact";
import { faultsInWords, reachedInWords, type StateTally } from "../../../campaign/states.ts";
import { Section, Table } from "../../shared/table.tsx";

/** How often the campaign reached each state that a system file declares. */
export function StatesSection({ states }: { states: readonly StateTally[] }): VNode | null {
  if (states.length === 0) return null;
  const reached = states.filter(({ count }) => count > 0).length;
  return (
    <Section id="states" title="States" note={`${reached} of ${states.length} reached`}>
      <Table head={["System", "State", "Reached", "Under faults"]}>
        {states.map((state) => (
          <tr key={`${state.subject} ${state.name}`}>
            <td>{state.subject}</td>
            <th scope="row">{state.name}</th>
            <td>{reachedInWords(state)}</td>
            <td>{faultsInWords(state) || "–"}</td>
          </tr>
        ))}
      </Table>
      <p class="hint">
        A state counts under each fault that was active, or was healed less than 3 s earlier.
      </p>
    </Section>
  );
}
