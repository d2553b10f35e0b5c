import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { classNamed } from "../../explanation/anomaly-classes.ts";
import { suspectedFault } from "../../explanation/nodes/suspected-fault.ts";
import type { CheckerResult } from "../../result.ts";
import { describeCall, describeResult, formatMoment, plural } from "../../wording/describe.ts";
import { OperationLink } from "../address/links.tsx";
import type { PageData } from "../shared/page-data.ts";
import { numeric, Section, Table } from "../shared/table.tsx";

type Props = { readonly data: PageData };
type OfClass = {
  readonly check: CheckerResult;
  readonly name: string;
  readonly indexes: readonly number[];
};

/** Every affected call of each class. The anomalies are only examples. */
export function AffectedCalls(props: Props): VNode | null {
  const classes = props.data.view.result.checks.flatMap((check) =>
    Object.entries(check.stats?.["callsByClass"] ?? {}).flatMap(([name, indexes]) =>
      Array.isArray(indexes) ? { check, name, indexes } : [],
    ),
  );
  if (classes.length === 0) return null;
  return (
    <Section id="affected" title="Affected operations">
      {classes.map((one) => (
        <CallsOfClass key={one.name} {...one} {...props} />
      ))}
    </Section>
  );
}

/** A class can have thousands of calls, so its rows are drawn only when it is open. */
function CallsOfClass({ check, name, indexes, data }: OfClass & Props): VNode {
  const [isOpen, setOpen] = useState(false);
  const calls = isOpen ? indexes.flatMap((index) => data.table.find(index) ?? []) : [];
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        {classNamed(name).title}: {plural(indexes.length, "operation")}
      </summary>
      <Table head={[numeric("Sent"), "Operation", "Outcome", "Fault"]}>
        {calls
          .sort((a, b) => a.index - b.index)
          .map((one) => (
            <tr key={one.index}>
              <td class="number">
                <OperationLink index={one.index}>{formatMoment(one.call)}</OperationLink>
              </td>
              <td>{describeCall(one)}</td>
              <td>{describeResult(one)}</td>
              <td>{suspectedFault(check.attribution, { operation: one.index }) ?? "none"}</td>
            </tr>
          ))}
      </Table>
    </details>
  );
}
