import type { VNode } from "preact";
import { startsIn } from "../../explanation/by-checker/trial-view.ts";
import type { RunResult } from "../../result.ts";
import { DataTable, Section } from "../shared/table.tsx";
import { FoldedList } from "./exploration.tsx";
import { Status } from "./status.tsx";

/** The trials of an exploration that killed a service during its start, with the result of each. */
export function Starts({ checks }: Pick<RunResult, "checks">): VNode | null {
  const { faults = [], leftOut = [] } = startsIn(checks) ?? {};
  if (faults.length === 0) return null;
  return (
    <Section id="starts" title="Interrupted starts">
      <DataTable
        head={["Status", "Killed after", "Notes"]}
        rows={faults.map(({ name, text, status, reason }) => [
          <Status status={status} />,
          <code title={text}>{name}</code>,
          reason,
        ])}
      />
      <FoldedList title="Without trials" lines={leftOut} />
    </Section>
  );
}
