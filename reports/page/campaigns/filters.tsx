import type { VNode } from "preact";
import { type Outcome, outcomes } from "../../campaign/campaign.ts";
import { outcomeMarks } from "../../wording/verdict-mark.ts";
import type { HashProps, HashState } from "./hash-state.ts";

// The filters of the home page and of a campaign's list of runs.

/** The values that a row has for each filter, such as `workload`. */
type Names = Readonly<Record<string, readonly string[]>>;

/** A search for one of these words means the outcome. The summary of a valid run also says how many operations "failed". */
const outcomesByWord = new Map<string, readonly string[]>([
  ...outcomes.map((outcome) => [outcome, [outcome]] as const),
  ["failed", ["invalid", "environment"]],
  ["passed", ["valid"]],
]);

/** Whether a row with these outcomes passes all filters, and has every word of the search. */
export function matches(
  state: HashState,
  own: readonly string[],
  names: Names,
  text: string,
): boolean {
  const has = (word: string) =>
    outcomesByWord.get(word)?.some((one) => own.includes(one)) ?? text.toLowerCase().includes(word);
  return (
    Object.entries({ ...names, outcome: own }).every(
      ([name, values]) => state[name] === undefined || values.includes(state[name]),
    ) && (state["q"] ?? "").toLowerCase().split(/\s+/).every(has)
  );
}

/** One button per outcome. Pressing it again clears the filter. */
export function OutcomeFilter(props: HashProps & { readonly occurring: readonly string[] }): VNode {
  const button = (outcome: Outcome) => {
    const isChosen = props.state["outcome"] === outcome;
    return (
      <button
        key={outcome}
        type="button"
        class={`outcome ${outcome}`}
        aria-pressed={isChosen}
        onClick={() => props.onChange({ outcome: isChosen ? "" : outcome })}
      >
        <span aria-hidden="true">{outcomeMarks[outcome]}</span> {outcome}
      </button>
    );
  };
  return <>{outcomes.filter((outcome) => props.occurring.includes(outcome)).map(button)}</>;
}

/** `names` has an entry for each row. */
export function NameFilters(props: HashProps & { readonly names: readonly Names[] }): VNode {
  const { names, state, onChange } = props;
  return (
    <>
      {Object.keys(names[0] ?? {}).map((name) => (
        <select
          key={name}
          aria-label={name}
          value={state[name] ?? ""}
          onChange={(event) => onChange({ [name]: event.currentTarget.value })}
        >
          <option value="">any {name}</option>
          {[...new Set(names.flatMap((row) => row[name] ?? []))].sort().map((value) => (
            <option key={value} value={value}>
              {value}
            </option>
          ))}
        </select>
      ))}
    </>
  );
}

export function SearchBox(props: HashProps & { readonly label: string }): VNode {
  return (
    <input
      type="search"
      placeholder="Search"
      aria-label={props.label}
      value={props.state["q"] ?? ""}
      onInput={(event) => props.onChange({ q: event.currentTarget.value })}
    />
  );
}
