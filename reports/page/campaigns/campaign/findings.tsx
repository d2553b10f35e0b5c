import type { VNode } from "preact";
import { formatShareOf } from "../../../campaign/builds/comparison-in-words.ts";
import type { Share } from "../../../campaign/builds/significance.ts";
import type { Notes } from "../../../campaign/campaign.ts";
import type { CampaignSummary } from "../../../campaign/campaign-summary.ts";
import { addCounts, cellKey } from "../../../campaign/cells.ts";
import type { CampaignFinding } from "../../../campaign/findings/campaign-findings.ts";
import { type Finding, isSeen, rateOf } from "../../../campaign/findings/findings-over.ts";
import { type FindingLists, listTitles } from "../../../campaign/findings/list-findings.ts";
import { isKnown } from "../../../campaign/findings/notes.ts";
import { fileHref, formatShare } from "../../../wording/campaign-format.ts";
import { formatCount, plural, splitClause } from "../../../wording/describe.ts";
import { prose } from "../../shared/prose.tsx";
import { Section } from "../../shared/table.tsx";
import { StateTag, titleOfFinding } from "../marks.tsx";
import { Cause, type DetailsProps, FindingDetails } from "./finding-diagnosis.tsx";

type ListProps = DetailsProps & {
  readonly list: keyof FindingLists;
  readonly baseline: Notes | undefined;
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
  const { finding, list } = props;
  const { name, note, state, last } = finding;
  const { base, run } = last;
  const rates = ratesByCampaign(finding, props);
  const now = rates.at(-1);
  const cells = plural(Object.keys(finding.cells).length, "cell");
  const title = prose(titleOfFinding(finding));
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
          {state !== "new" && <StateTag finding={finding} />}
          {list === "known" && !isKnown(name, props.baseline) && (
            <span class="tag">not in the baseline</span>
          )}
        </h3>
        <p>{prose(splitClause(run.sentence)[0].replace(/[.…]?$/, (end) => end || "."))}</p>
        {note && <p class="hint">Your note: {prose(note)}</p>}
      </div>
      <p class="rate">
        <b>{now?.runs ? formatShare(now.seen / now.runs) : "–"}</b>
        <small>{now?.runs ? `${formatShareOf(now)} in ${cells}` : "not tested"}</small>
      </p>
      <Trend finding={finding} rates={rates.slice(-barsMax)} />
      {list === "new" && <Cause finding={finding} />}
      <FindingDetails {...props}>{list !== "new" && <Cause finding={finding} />}</FindingDetails>
    </li>
  );
}

/** A finding has only running totals, so a campaign's share is what it added to them. */
function ratesByCampaign({ name, cells }: Finding, { history, nights }: ListProps): Share[] {
  const totals = history.map((all) =>
    rateOf(all.find((one) => one.name === name) ?? { cells: {} }),
  );
  return totals.map((total, at) => {
    const before = totals[at - 1] ?? { seen: 0, runs: 0 };
    const seen = total.seen - before.seen;
    if (seen === 0) return { seen, runs: total.runs - before.runs };
    // The totals omit runs with other findings, which would give two findings of one cell 100% each.
    const own = nights[at]?.cells.filter((cell) => cellKey(cell.name) in cells) ?? [];
    const { valid = 0, invalid = 0 } = own.map(({ counts }) => counts).reduce(addCounts, {});
    return { seen, runs: valid + invalid };
  });
}

function Trend({ finding, rates }: { finding: Finding; rates: readonly Share[] }): VNode {
  const shares = rates.map(({ seen, runs }) => seen / Math.max(1, runs));
  const most = Math.max(...shares) || 1;
  const label = `Rate in each campaign, oldest first: ${shares.map(formatShare).join(", ")}`;
  const end = isSeen(finding) ? "first" : "last";
  return (
    <p class="rate">
      <span class="spark" role="img" aria-label={label} title={label}>
        {shares.map((share, at) => (
          <span key={at} style={{ height: `${(100 * share) / most}%` }} />
        ))}
      </span>
      <small>
        {end} seen {finding[end].startedAt.slice(0, 10)}
      </small>
    </p>
  );
}
