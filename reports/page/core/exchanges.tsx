import type { VNode } from "preact";
import type { ShownExchanges } from "../../explanation/shown-exchanges.ts";
import { CopyButton } from "../shared/copy-button.tsx";

/** What an anomaly's operations sent and received. */
export function Exchanges({ exchanges, notes }: ShownExchanges): VNode {
  return (
    <>
      {exchanges.map(({ title, request, curl, response }, at) => (
        <details key={at} class="response">
          <summary>{title}</summary>
          {request && <pre>{request}</pre>}
          {curl && <CopyButton text={() => curl}>Copy as curl</CopyButton>}
          <pre>{response}</pre>
        </details>
      ))}
      {notes.map((note) => (
        <p key={note} class="hint">
          {note}
        </p>
      ))}
    </>
  );
}
