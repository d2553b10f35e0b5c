import type { VNode } from "preact";
import type { HistorySource } from "../../history/history-source.ts";
import type { CheckerResult, RunResult } from "../../result.ts";
import { asSentence, withClients } from "../../wording/describe.ts";
import { describeOutcomes, operationCount } from "../../wording/load.ts";
import { OperationLink } from "../address/links.tsx";
import { Section } from "../shared/table.tsx";

// The sections that only the page of a plain history has.

const meanings: Readonly<Record<string, string>> = {
  vacuous:
    "No anomaly was found, but the history contains too little to count as a pass. " +
    "It is not evidence for or against the system.",
  unknown:
    "The check could not reach a verdict. This is not a failure of the system, " +
    "but it is not a pass either.",
};

/** Explains a verdict that is neither a pass nor a failure, and lists the operations at which a search stopped. */
export function Inconclusive(props: { readonly result: RunResult }): VNode | null {
  const meaning = meanings[props.result.verdict];
  if (meaning === undefined) return null;
  const { due = null, open = [] } = props.result.checks[0]?.progress ?? {};
  return (
    <Section id="nothing" title="Why this check is inconclusive">
      <p class="meaning">{meaning}</p>
      {due !== null && (
        <ul>
          {[due, ...open].map(({ index, text }, place) => (
            <li key={index}>
              {place === 0 ? "The search stopped at " : "In flight: "}
              <OperationLink index={index}>#{index}</OperationLink> {withClients(text)}
            </li>
          ))}
        </ul>
      )}
    </Section>
  );
}

/** The checker's own account of the first anomaly, for a page that has no operations to draw. */
export function UndrawnCore({ check }: { check: CheckerResult | undefined }): VNode | null {
  const core = check?.anomalies[0]?.core ?? [];
  if (core.length === 0) return null;
  return (
    <Section id="core" title="The operations of the first anomaly">
      <ul>
        {core.map(({ index, observed }) => (
          <li key={index} class="op-line">
            #{index} {withClients(observed)}
          </li>
        ))}
      </ul>
    </Section>
  );
}

const levelStates = [
  ["violated", "invalid", "violated"],
  ["proven", "valid", "proven"],
  ["unknown", "unknown", "undecided"],
] as const;

/** The result for every isolation level, because a history that violates one level may still satisfy another. */
export function Levels({ check }: { check: CheckerResult | undefined }): VNode | null {
  const { levels, limitation } = check?.stats ?? {};
  if (typeof levels !== "object" || levels === null) return null;
  return (
    <Section id="levels" title="Isolation levels">
      {typeof limitation === "string" && <p class="incomplete">{asSentence(limitation)}</p>}
      {levelStates.map(([state, tone, label]) => {
        const names = Object.entries(levels).flatMap(([name, one]) => (one === state ? name : []));
        return (
          names.length > 0 && (
            <p key={state}>
              <span class={`chip ${tone}`}>{label}</span> {names.join(", ")}
            </p>
          )
        );
      })}
    </Section>
  );
}

export function Reading(props: { history: HistorySource; result: RunResult }): VNode {
  const { operations } = props.result;
  const outcomes =
    operationCount(operations) > 0 ? [["outcomes", describeOutcomes(operations)]] : [];
  const facts = [...props.history.facts, ...outcomes];
  return (
    <Section id="reading" title="How the file was read">
      <dl class="facts-grid">
        {facts.map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      {props.history.notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
    </Section>
  );
}
