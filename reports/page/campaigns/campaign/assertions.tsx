import type { VNode } from "preact";
import { type UntestedAssertions, whyUntested } from "../../../campaign/untested-assertions.ts";
import { formatCount, plural } from "../../../wording/describe.ts";
import { Section, Table } from "../../shared/table.tsx";

/** The assertions inside the systems that no run exercised. */
export function AssertionsSection({
  systems,
}: {
  systems: readonly UntestedAssertions[];
}): VNode | null {
  if (systems.length === 0) return null;
  const rows = systems.flatMap(({ subject, untested }) =>
    untested.map((one) => ({ subject, ...one })),
  );
  const total = plural(
    systems.reduce((sum, system) => sum + system.total, 0),
    "assertion",
  );
  return (
    <Section
      id="assertions"
      title="Untested behavior"
      note={`${formatCount(rows.length)} of ${total}`}
    >
      {rows.length > 0 && (
        <Table head={["System", "Assertion", "Kind", "In all runs", "Location"]}>
          {rows.map((row) => (
            <tr key={`${row.subject} ${row.kind} ${row.message}`}>
              <td>{row.subject}</td>
              <td>{row.message}</td>
              <td>{row.kind}</td>
              <td>{whyUntested(row)}</td>
              <td>
                <code>{row.location}</code>
              </td>
            </tr>
          ))}
        </Table>
      )}
      <p class="hint">
        Add operations or faults that lead to these states. An assertion that no run reached is
        known only if the system's SDK writes a catalog.
      </p>
    </Section>
  );
}
