import type { VNode } from "preact";
import { formatShareOf } from "../../../campaign/builds/comparison-in-words.ts";
import type { Share } from "../../../campaign/builds/significance.ts";
import type { Notes } from "../../../campaign/campaign.ts";
import type { CampaignSummary } from "../../../campaign/campaign-summary.ts";
import type { CampaignFinding } from "../../../campaign/findings/campaign-findings.ts";
import { reproduceCommand } from "../../../campaign/findings/finding-steps.ts";
import { conclusiveRuns, type Finding, isSeen } from "../../../campaign/findings/findings-over.ts";
import {
  type FindingLists,
  listTitles,
  stateName,
} from "../../../campaign/findings/list-findings.ts";
import { isKnown } from "../../../campaign/findings/notes.ts";
import { fileHref, formatShare } from "../../../wording/campaign-format.ts";
import { capitalized, formatCount, plural, splitClause } from "../../../wording/describe.ts";
import { prose } from "../../shared/prose.tsx";
import { Section } from "../../shared/table.tsx";
import { Command } from "../runs.tsx";
import { Cause, type DetailsProps, FindingDetails } from "./finding-diagnosis.tsx";

type ListProps = DetailsProps & {
  readonly list: keyof FindingLists;
  readonly baseline: Notes | undefined;
  /** The summaries of the campaigns with this name, oldest first. */
  readonly nights: readonly CampaignSummary[];
  /** The findings after each campaign, oldest first. */
  readonly history: readonly (readonly Finding[])[];
};

const shownMax = { new: 20, known: 5, absent: 3 };
const barsMax = 14;

/** One list of findings. The end of a long list is folded, so that the next list stays in view. */
export function FindingsSection(props: ListProps & { readonly lists: FindingLists }): VNode | null {
  const { list, lists } = props;
  const rows = lists[list].map((one) => <FindingRow key={one.name} {...props} finding={one} />);
  const rest = rows.slice(shownMax[list]);
  if (rows.length === 0) return null;
  return (
    <Section id={`${list}-findings`} title={listTitles[list]} note={formatCount(rows.length)}>
      <ul class="rows">{rows.slice(0, shownMax[list])}</ul>
      {rest.length > 0 && (
        <details class="fold">
          <summary>{plural(rest.length, "more finding")}</summary>
          <ul class="rows">{rest}</ul>
        </details>
      )}
    </Section>
  );
}

function FindingRow(props: ListProps & { readonly finding: CampaignFinding }): VNode {
  const { finding, list, place, history, nights } = props;
  const { name, note, now, last } = finding;
  const { base, run } = last;
  const rates = nights.map(
    (night, at) =>
      history[at]?.find((one) => one.name === name)?.now ?? {
        seen: 0,
        runs: conclusiveRuns(night, finding.cells),
      },
  );
  const state = stateName(finding);
  const command = isSeen(finding) && reproduceCommand(place, base, run.runDir, run.access);
  const cells = plural(Object.keys(finding.cells).length, "combination");
  // A finding's name starts with its system: `raft-kv, stale read`.
  const title = prose(capitalized(name.slice(name.indexOf(", ") + 2)));
  return (
    <li class={`finding ${list}`}>
      <div>
        <h3>
          {base === null || run.runDir === null ? (
            title
          ) : (
            <a href={fileHref(base, run.runDir, "report.html")}>{title}</a>
          )}{" "}
          <small>in {name.split(", ", 1)[0]}</small>{" "}
          {state && <span class={isSeen(finding) ? "tag" : "tag quiet"}>{state}</span>}
          {list === "known" && !isKnown(name, props.baseline) && (
            <span class="tag">not in the baseline</span>
          )}
        </h3>
        <p>{prose(splitClause(run.sentence)[0].replace(/[.…]?$/, (end) => end || "."))}</p>
        {note && <p class="hint">Your note: {prose(note)}</p>}
      </div>
      <p class="rate">
        <b>{now.runs ? formatShare(now.seen / now.runs) : "–"}</b>
        <small>{now.runs ? `${formatShareOf(now)} in ${cells}` : "not tested"}</small>
      </p>
      <Trend finding={finding} rates={rates.slice(-barsMax)} />
      {command && <Command label="Reproduce" command={command} />}
      {list === "new" && <Cause finding={finding} />}
      <FindingDetails {...props}>{list !== "new" && <Cause finding={finding} />}</FindingDetails>
    </li>
  );
}

function Trend({ finding, rates }: { finding: Finding; rates: readonly Share[] }): VNode {
  const shares = rates.map(({ seen, runs }) => seen / Math.max(1, runs));
  const most = Math.max(...shares) || 1;
  const words = rates.map(({ seen, runs }) => (runs ? formatShare(seen / runs) : "not tested"));
  const label = `Rate in each campaign, oldest first: ${words.join(", ")}`;
  const end = isSeen(finding) ? "first" : "last";
  return (
    <p class="rate">
      <span class="spark" role="img" aria-label={label} title={label}>
        {shares.map((share, at) => (
          <span
            key={at}
            class={rates[at]?.runs ? "" : "untested"}
            style={{ height: `${(100 * share) / most}%` }}
          />
        ))}
      </span>
      <small>
        {end} seen {finding[end].startedAt.slice(0, 10)}
      </small>
    </p>
  );
}
