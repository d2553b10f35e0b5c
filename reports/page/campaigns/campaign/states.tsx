import type { VNode } from "preact";
import { faultsInWords, reachedInWords, type StateTally } from "../../../campaign/states.ts";
import { DataTable, Section } from "../../shared/table.tsx";

/** How often the campaign reached each state that a system file declares. */
export function StatesSection({ states }: { states: readonly StateTally[] }): VNode | null {
  if (states.length === 0) return null;
  const reached = states.filter(({ count }) => count > 0).length;
  return (
    <Section id="states" title="States" note={`${reached} of ${states.length} reached`}>
      <DataTable
        head={["System", "State", "Reached", "Under faults"]}
        rowHead={1}
        rows={states.map((one) => [
          one.subject,
          one.name,
          reachedInWords(one),
          faultsInWords(one) || "–",
        ])}
      />
      <p class="hint">
        A state counts under each fault that was active, or was healed less than 3 s earlier.
      </p>
    </Section>
  );
}
