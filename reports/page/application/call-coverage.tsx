import type { ExplorationStats } from "porcupine-ts/internal";
import type { VNode } from "preact";
import { type Fault, tallyOf } from "../../explanation/by-checker/trial-view.ts";
import { groupBy } from "../../group-by.ts";
import { prose } from "../shared/prose.tsx";
import { DataTable, Section } from "../shared/table.tsx";
import { FoldedList } from "./exploration.tsx";
import { Status } from "./status.tsx";

/** For an exploration: the calls between services that each operation makes, and the result of each fault at such a call. */
export function CallCoverage({
  stats: { faults = [], leftOut = [], bestEffort = [], results },
}: {
  readonly stats: ExplorationStats;
}): VNode {
  return (
    <Section id="calls" title="Faults at calls" note={tallyOf(faults)}>
      {groupBy(faults, ({ operation }) => operation).map((own) => (
        <details key={own[0].operation} class="response" open={own.some(isHarmful)}>
          <summary>
            <code>{own[0].operation}</code>: {tallyOf(own)}
          </summary>
          <OperationCalls faults={own} />
        </details>
      ))}
      <FoldedList title="Best-effort reads" lines={results ? [] : bestEffort} />
      <FoldedList title="Without faults" lines={leftOut} />
    </Section>
  );
}

function isHarmful({ status }: Fault): boolean {
  return status === "broken" || status === "undecided";
}

function callOf({ caller, callee, call, occurrence }: Fault): string {
  return [caller, callee, call, occurrence].join();
}

/** A hundred reads that the budget did not reach would bury the results. */
function OperationCalls({ faults }: { readonly faults: readonly Fault[] }): VNode {
  const hit = new Set(faults.filter(({ hasFired }) => hasFired).map(callOf));
  const rest = faults.filter((one) => !hit.has(callOf(one)));
  return (
    <>
      {hit.size > 0 && <CallTable faults={faults.filter((one) => hit.has(callOf(one)))} />}
      {rest[0] && (
        <details class="response" open={hit.size === 0}>
          <summary>Untested calls ({new Set(rest.map(callOf)).size})</summary>
          <CallTable faults={rest} />
        </details>
      )}
    </>
  );
}

function CallTable({ faults }: { readonly faults: readonly Fault[] }): VNode {
  const methods = [...new Set(faults.map(({ how }) => how))];
  const rows = groupBy(faults, callOf).map((own) => {
    const { caller, callee, call, occurrence, text } = own[0];
    return [
      <span class="nowrap">{`${caller} → ${callee}`}</span>,
      [<code title={text}>{call}</code>, occurrence > 1 && ` (occurrence ${occurrence})`],
      ...methods.map((method) => {
        const { status, reason } = own.find(({ how }) => how === method) ?? {};
        return <span title={reason}>{status && <Status status={status} />}</span>;
      }),
    ];
  });
  const reasons = [
    ...new Set(faults.flatMap(({ status, reason }) => (reason ? `${status}: ${reason}` : []))),
  ];
  return (
    <>
      <DataTable head={["Services", "Call", ...methods]} rows={rows} />
      <ul>
        {reasons.map((reason) => (
          <li key={reason}>{prose(reason)}</li>
        ))}
      </ul>
    </>
  );
}
