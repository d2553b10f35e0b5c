import type { VNode } from "preact";
import type { CheckerResult } from "../../result.ts";
import { Section, Table } from "../shared/table.tsx";

const tones = { failed: "invalid", untested: "vacuous", passed: "valid" } as const;

/** The assertions inside the system. A long list is collapsed, and the check's summary has the counts. */
export function Assertions({ checks }: { checks: readonly CheckerResult[] }): VNode | null {
  const check = checks.find(({ assertions = [] }) => assertions.length > 0);
  if (check?.assertions === undefined) return null;
  return (
    <Section id="assertions" title="Assertions">
      <details open={check.assertions.length <= 20}>
        <summary>{check.summary}</summary>
        <Table head={["Status", "Assertion", "Kind", "Location"]}>
          {check.assertions.map(({ status, message, kind, location }) => (
            <tr key={`${kind} ${message}`}>
              <td>
                <span class={`chip ${tones[status]}`}>{status}</span>
              </td>
              <td>{message}</td>
              <td>{kind}</td>
              <td>
                <code>{location}</code>
              </td>
            </tr>
          ))}
        </Table>
      </details>
    </Section>
  );
}
