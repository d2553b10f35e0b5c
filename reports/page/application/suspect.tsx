import type { VNode } from "preact";
import type { SuspectView } from "../../wording/suspect.ts";
import { prose } from "../shared/prose.tsx";

type Props = { readonly suspect: SuspectView; readonly onSelect: (index: number) => void };

/** The suspect of a check, and examples of the failed calls with their faults and log lines. */
export function Suspect({ suspect: { title, reason, calls }, onSelect }: Props): VNode {
  return (
    <>
      <p class="rule">
        <b>{title}</b>
        <small>{prose(reason)}</small>
      </p>
      {calls.map(({ index, text, fault, logs }, position) => (
        <details key={index} class="failed-call" open={position === 0}>
          <summary>
            {text} <small>{fault}</small>
          </summary>
          <pre>{logs.join("\n") || "No log line mentions a unique value of this call."}</pre>
          <button type="button" onClick={() => onSelect(index)}>
            Show on the timeline
          </button>
        </details>
      ))}
    </>
  );
}
