import type { VNode } from "preact";
import { missingInWords } from "../../../campaign/alerts.ts";
import { type Headline, headlineMarks, headlineTones } from "../../../campaign/headline.ts";
import { campaignsOverdue } from "../../../campaign/missed-campaigns.ts";
import type { ListedCampaign } from "../../../campaign/page-data.ts";
import { recentMax, type Trend } from "../../../campaign/trend.ts";
import { formatDay, formatDuration } from "../../../wording/campaign-format.ts";
import { formatCount } from "../../../wording/describe.ts";
import { prose } from "../../shared/prose.tsx";
import { Section } from "../../shared/table.tsx";
import { CampaignBar, Counts, countsInWords, ShareBar, total } from "../marks.tsx";
import type { Column } from "../sorted-table.tsx";

export const campaignColumns: readonly Column<ListedCampaign>[] = [
  {
    id: "name",
    title: "Campaign",
    isHead: true,
    by: ({ name }) => name,
    show: ({ name, href }) => <a href={href}>{name}</a>,
  },
  {
    id: "folder",
    title: "Folder",
    by: ({ path }) => path,
    show: ({ path }) => <code>{path || "."}</code>,
  },
  {
    id: "began",
    title: "Started",
    by: ({ startedAt }) => startedAt,
    show: ({ startedAt }) => <span class="nowrap">{formatDay(startedAt)}</span>,
  },
  {
    id: "sentence",
    title: "Headline",
    by: urgencyOf,
    show: (campaign) =>
      campaign.brief ? (
        <>
          <HeadlineText {...campaign.brief.headline} />
          <NewFindings {...campaign} />
        </>
      ) : (
        <a href={campaign.href}>See its report</a>
      ),
  },
  {
    id: "runs",
    title: "Runs",
    isNumber: true,
    by: ({ runs }) => runs,
    show: ({ runs }) => formatCount(runs),
  },
  {
    id: "outcomes",
    title: "Outcomes",
    by: ({ counts, runs }) => -(counts.invalid ?? 0) / Math.max(1, runs),
    show: ({ counts, isBlind }) => (
      <>
        <Counts counts={counts} />
        {isBlind && <span class="tag">missed a canary</span>}
        <ShareBar counts={counts} />
      </>
    ),
  },
  {
    id: "took",
    title: "Duration",
    isNumber: true,
    by: ({ durationMs }) => durationMs,
    show: ({ durationMs }) => formatDuration(durationMs),
  },
];

/** Lower is more urgent. */
function urgencyOf({ brief }: ListedCampaign): number {
  return ["act", "look", "fine", undefined].indexOf(brief?.headline.level);
}

function HeadlineText({ level, text }: Headline): VNode {
  return (
    <span class={`tone ${headlineTones[level]}`}>
      <span aria-hidden="true">{headlineMarks[level]}</span> {prose(text)}
    </span>
  );
}

function NewFindings({ brief, href }: ListedCampaign): VNode {
  return (
    <span class="finding-list">
      {brief?.findings.map(({ name, title }) => (
        <a key={name} href={`${href}#${new URLSearchParams({ finding: name })}`}>
          {prose(title)}
        </a>
      ))}
    </span>
  );
}

/** Answers whether the reader must act, so no filter hides a campaign here. */
export function LatestCampaigns({ trends }: { readonly trends: readonly Trend[] }): VNode | null {
  if (trends.length === 0) return null;
  return (
    <Section id="latest" title="Latest campaigns">
      <ul class="rows">
        {trends
          .toSorted((a, b) => urgencyOf(a[0]) - urgencyOf(b[0]))
          .map((trend) => (
            <Latest key={trend[0].path} trend={trend} />
          ))}
      </ul>
    </Section>
  );
}

function Latest({ trend }: { readonly trend: Trend }): VNode {
  const [last] = trend;
  const { name, href, path, startedAt, brief } = last;
  const shown = trend.slice(0, recentMax).reverse();
  const most = Math.max(1, ...shown.map(({ counts }) => total(counts)));
  // An overdue campaign has no page that could report this.
  const starts = trend.map((one) => one.startedAt).reverse();
  const missing = campaignsOverdue(starts, Date.now());
  return (
    <li class="latest">
      <div>
        <h3>{brief && <HeadlineText {...brief.headline} />}</h3>
        {missing[0] && <p class="alarm">{missingInWords(missing)}</p>}
        <p>
          <a href={href} title={path}>
            {name}, {formatDay(startedAt)} UTC
          </a>
          : {brief?.counts}.
        </p>
        <NewFindings {...last} />
        {brief?.gaps.map((text) => (
          <p key={text} class="hint">
            {prose(text)}
          </p>
        ))}
      </div>
      {shown[1] && (
        <ol class="night-strip" aria-label={`history of ${name}`}>
          {shown.map((campaign) => (
            <CampaignTick key={campaign.path} campaign={campaign} most={most} />
          ))}
        </ol>
      )}
    </li>
  );
}

function CampaignTick(props: { readonly campaign: ListedCampaign; readonly most: number }): VNode {
  const { campaign, most } = props;
  const words = `${formatDay(campaign.startedAt)} UTC: ${countsInWords(campaign.counts)}`;
  return (
    <li>
      <a href={campaign.href} title={`${words}, ${formatDuration(campaign.durationMs)}`}>
        <span class="unseen">{words}</span>
        <CampaignBar counts={campaign.counts} most={most} />
      </a>
    </li>
  );
}
