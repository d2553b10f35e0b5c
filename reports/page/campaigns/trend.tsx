import type { VNode } from "preact";
import { type CampaignSummary, cellsOverCampaigns } from "../../campaign/campaign-summary.ts";
import { cellKey, scheduleName, systemName } from "../../campaign/cells.ts";
import { formatDay, formatDuration } from "../../wording/campaign-format.ts";
import { formatCount, plural } from "../../wording/describe.ts";
import { outcomeMarks } from "../../wording/verdict-mark.ts";
import { numeric, Section, Table } from "../shared/table.tsx";
import { CampaignBar, Counts, countsInWords, present, total } from "./marks.tsx";

const barsMax = 30;
const columnsMax = 14;

/** The campaigns with this name: their run counts by outcome, and each cell's worst outcome. */
export function TrendSection({ nights }: { nights: readonly CampaignSummary[] }): VNode {
  return (
    <Section id="trend" title="Trend" note={plural(nights.length, "campaign")}>
      {nights.length < 2 ? (
        <p class="hint">
          No earlier campaign has this name. To see a trend, write each campaign to a new folder in
          the same parent folder.
        </p>
      ) : (
        <>
          <Bars nights={nights.slice(-barsMax)} />
          <CellHistory nights={nights.slice(-columnsMax)} />
        </>
      )}
    </Section>
  );
}

function Bars({ nights }: { nights: readonly CampaignSummary[] }): VNode {
  const most = Math.max(1, ...nights.map(({ counts }) => total(counts)));
  return (
    <ol class="nights" aria-label="runs of each campaign by outcome">
      {nights.map((night) => (
        <li key={night.startedAt}>
          <a
            {...hrefOf(night)}
            aria-current={night.base === "" ? "page" : undefined}
            title={describeCampaign(night)}
          >
            <CampaignBar counts={night.counts} most={most} />
            <Counts counts={night.counts} />
            <small>{formatDay(night.startedAt).slice(5)}</small>
          </a>
        </li>
      ))}
    </ol>
  );
}

/** There is no link if only the campaign's summary remains. */
function hrefOf({ base }: CampaignSummary): { readonly href?: string } {
  if (base === null) return {};
  return { href: base === "" ? "#trend" : `${base}index.html` };
}

function describeCampaign({ startedAt, counts, durationMs, version }: CampaignSummary): string {
  const figures = `${formatCount(total(counts))} runs (${countsInWords(counts)})`;
  const what = version === null ? "" : `, ${version}`;
  return `${formatDay(startedAt)} UTC: ${figures} in ${formatDuration(durationMs)}${what}`;
}

function CellHistory({ nights }: { nights: readonly CampaignSummary[] }): VNode {
  const byCampaign = nights.map(
    ({ cells }) => new Map(cells.map(({ name, counts }) => [cellKey(name), counts])),
  );
  const days = nights.map(({ startedAt }) => numeric(formatDay(startedAt).slice(5, 10)));
  return (
    <details>
      <summary>History of each combination</summary>
      <Table class="history" head={["Workload", "Schedule", "System", ...days]}>
        {[...cellsOverCampaigns(nights).values()].map(({ name, key }) => (
          <tr key={key}>
            <th scope="row">{name.workload}</th>
            <td>{scheduleName(name.schedule)}</td>
            <td>{systemName(name)}</td>
            {byCampaign.map((cells, at) => {
              const counts = cells.get(key) ?? {};
              const worst = present(counts)[0];
              return (
                <td key={nights[at]?.startedAt} class="number" title={countsInWords(counts)}>
                  {worst === undefined ? (
                    <span class="hint">·</span>
                  ) : (
                    <span class={`tone ${worst}`}>
                      <span aria-hidden="true">{outcomeMarks[worst]}</span>
                      <span class="unseen">{worst}</span> {counts[worst]}/{total(counts)}
                    </span>
                  )}
                </td>
              );
            })}
          </tr>
        ))}
      </Table>
      <p class="hint">
        Each entry shows the combination's worst outcome, and how many of its runs had that outcome.
      </p>
    </details>
  );
}
