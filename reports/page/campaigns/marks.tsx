import type { VNode } from "preact";
import { type Outcome, outcomes } from "../../campaign/campaign.ts";
import type { OutcomeCounts } from "../../campaign/cells.ts";
import { formatCount } from "../../wording/describe.ts";
import { outcomeMarks } from "../../wording/verdict-mark.ts";

/** Mark and word. */
export function OutcomeChip({ outcome }: { outcome: Outcome }): VNode {
  return (
    <span class={`chip ${outcome}`}>
      <span aria-hidden="true">{outcomeMarks[outcome]}</span> {outcome}
    </span>
  );
}

/** Mark and number of each outcome that occurred, worst first. */
export function Counts({ counts }: { counts: OutcomeCounts }): VNode {
  return (
    <span class="counts">
      {present(counts).map((outcome) => (
        <span key={outcome} class={`count ${outcome}`}>
          <span aria-hidden="true">{outcomeMarks[outcome]}</span>
          <span class="unseen">{outcome}</span> {formatCount(counts[outcome] ?? 0)}
        </span>
      ))}
    </span>
  );
}

/** The shares of the outcomes as one bar. The counts are shown next to it. */
export function ShareBar({ counts }: { counts: OutcomeCounts }): VNode {
  return (
    <span class="share-bar" aria-hidden="true">
      {shares(counts)}
    </span>
  );
}

/** The outcomes of one campaign as a column, whose full height is `most` runs. */
export function CampaignBar({ counts, most }: { counts: OutcomeCounts; most: number }): VNode {
  return (
    <span class="night-bar" style={{ height: `${(total(counts) / most) * 100}%` }}>
      {shares(counts)}
    </span>
  );
}

function shares(counts: OutcomeCounts): VNode[] {
  return present(counts).map((outcome) => (
    <span key={outcome} class={`share ${outcome}`} style={{ flexGrow: counts[outcome] ?? 0 }} />
  ));
}

export function present(counts: OutcomeCounts): Outcome[] {
  return outcomes.filter((outcome) => (counts[outcome] ?? 0) > 0);
}

export function total(counts: OutcomeCounts): number {
  return present(counts).reduce((sum, outcome) => sum + (counts[outcome] ?? 0), 0);
}

/** `3 invalid, 17 valid`. */
export function countsInWords(counts: OutcomeCounts): string {
  const words = present(counts).map((outcome) => `${counts[outcome]} ${outcome}`);
  return words.length === 0 ? "no runs yet" : words.join(", ");
}
