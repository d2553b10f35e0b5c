import type { VNode } from "preact";
import { startsIn } from "../../explanation/by-checker/trial-view.ts";
import type { RunResult } from "../../result.ts";
import { Section, Table } from "../shared/table.tsx";
import { FoldedList } from "./exploration.tsx";
import { Status } from "./status.tsx";

export function Starts({ checks }: Pick<RunResult, "checks">): VNode | null {
  const { faults = [], leftOut = [] } = startsIn(checks) ?? {};
  if (faults.length === 0) return null;
  return (
    <Section id="starts" title="Interrupted starts">
      <Table head={["Status", "Killed after", "Notes"]}>
        {faults.map(({ name, text, status, reason }) => (
          <tr key={name}>
            <td>
              <Status status={status} />
            </td>
            <td title={text}>
              <code>{name}</code>
            </td>
            <td>{reason}</td>
          </tr>
        ))}
      </Table>
      <FoldedList title="Without trials" lines={leftOut} />
    </Section>
  );
}
