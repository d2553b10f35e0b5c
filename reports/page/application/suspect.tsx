import type { VNode } from "preact";
import type { Focus } from "../../explanation/anomaly-view.ts";
import { type FaultBand, formatTimes } from "../../nodes/fault-bands.ts";
import type { SuspectView } from "../../wording/suspect.ts";
import { Link, OperationLink } from "../address/links.tsx";
import { prose } from "../shared/prose.tsx";

type Props = { readonly suspect: SuspectView; readonly fault: FaultBand | undefined };

/** The suspect of a check, the fault behind the anomaly that is shown, and the services' errors. */
export function Suspect({ suspect: { title, reason, errors, next }, fault }: Props): VNode {
  return (
    <>
      <p class="rule">
        <b>{title}</b>
        <small>{prose(reason)}</small>
        {fault && (
          <small>
            The fault in this case: {fault.label}, {formatTimes(fault)} (
            <Link to={({ toFault }) => toFault(fault)}>{fault.id}</Link>).
          </small>
        )}
        {next && (
          <small>
            {next.title}: <code>{next.command}</code>
          </small>
        )}
      </p>
      {errors.lines.length > 0 && (
        <details class="service-errors" open>
          <summary>{errors.title}</summary>
          <pre>{errors.lines.join("\n")}</pre>
        </details>
      )}
    </>
  );
}

/** Examples of the failed calls with their faults and log lines. Only the anomaly's own call is open. */
export function FailedCalls({ focus: { suspect, operation } }: { focus: Focus }): VNode {
  const own = operation ?? suspect?.calls[0]?.index;
  return (
    <>
      {suspect?.calls.map(({ index, text, fault, logs }) => (
        <details key={index} class="failed-call" open={index === own && logs.length > 0}>
          <summary>
            {text} <small>{fault}</small>
          </summary>
          <pre>{logs.join("\n") || "No log line mentions a unique value of this operation."}</pre>
          <OperationLink index={index}>Show on the timeline</OperationLink>
        </details>
      ))}
    </>
  );
}
