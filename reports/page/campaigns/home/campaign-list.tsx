import type { VNode } from "preact";
import type { Finding } from "../../../campaign/findings/findings-over.ts";
import type { ListedCampaign } from "../../../campaign/page-data.ts";
import type { Trend, TrendCampaign } from "../../../campaign/trend.ts";
import { formatDay, formatDuration } from "../../../wording/campaign-format.ts";
import { formatCount, plural } from "../../../wording/describe.ts";
import { numeric, Section, Table } from "../../shared/table.tsx";
import {
  CampaignBar,
  Counts,
  countsInWords,
  ShareBar,
  StateTag,
  titleOfFinding,
  total,
} from "../marks.tsx";
import { type Column, SortedTable, sortRows } from "../sorted-table.tsx";

const barsMax = 20;

type Row = { readonly campaign: ListedCampaign; readonly night: TrendCampaign | undefined };

/** Every campaign of a store, each with what changed since the earlier campaigns. */
export function CampaignList(props: {
  readonly campaigns: readonly ListedCampaign[];
  readonly nights: ReadonlyMap<string, TrendCampaign>;
  readonly count: string;
  readonly order: string;
  readonly onOrder: (order: string) => void;
}): VNode {
  const rows = props.campaigns.map((campaign) => ({
    campaign,
    night: props.nights.get(campaign.path),
  }));
  return (
    <Section id="campaigns" title="Campaigns" note={props.count}>
      <SortedTable
        rows={sortRows(rows, columns, props.order)}
        columns={columns}
        order={props.order}
        onOrder={props.onOrder}
        keyOf={({ campaign }) => campaign.path}
      />
    </Section>
  );
}

const columns: readonly Column<Row>[] = [
  {
    id: "name",
    title: "Campaign",
    isHead: true,
    by: ({ campaign }) => campaign.name,
    show: ({ campaign }) => <a href={campaign.href}>{campaign.name}</a>,
  },
  {
    id: "folder",
    title: "Folder",
    by: ({ campaign }) => campaign.path,
    show: ({ campaign }) => <code>{campaign.path || "."}</code>,
  },
  {
    id: "began",
    title: "Started",
    by: ({ campaign }) => campaign.startedAt,
    show: ({ campaign }) => formatDay(campaign.startedAt),
  },
  {
    id: "runs",
    title: "Runs",
    isNumber: true,
    by: ({ campaign }) => campaign.runs,
    show: ({ campaign }) => formatCount(campaign.runs),
  },
  {
    id: "outcomes",
    title: "Outcomes",
    by: ({ campaign }) => -(campaign.counts.invalid ?? 0) / Math.max(1, campaign.runs),
    show: ({ campaign }) => (
      <>
        <Counts counts={campaign.counts} />
        {campaign.isBlind && <MissedCanary />}
        <ShareBar counts={campaign.counts} />
      </>
    ),
  },
  {
    id: "findings",
    title: "Findings",
    by: ({ night }) => -1000 * freshOf(night).length - (night?.findings.length ?? 0),
    show: (row) => <Findings {...row} />,
  },
  {
    id: "took",
    title: "Duration",
    isNumber: true,
    by: ({ campaign }) => campaign.durationMs,
    show: ({ campaign, night }) => (
      <>
        {formatDuration(campaign.durationMs)}
        <DurationChange night={night} />
      </>
    ),
  },
];

/** Lists findings by name. New findings and regressions come first, and gone findings are listed separately. */
function Findings({ campaign, night }: Row): VNode {
  const fresh = freshOf(night);
  const others = (night?.findings ?? []).filter((finding) => !fresh.includes(finding));
  const gone = night?.gone ?? [];
  return (
    <span class="finding-list">
      {[...fresh, ...others].map((finding) => (
        <a
          key={finding.name}
          href={`${campaign.href}#${new URLSearchParams({ finding: finding.name })}`}
          title={`${finding.name}: show its runs`}
        >
          {titleOfFinding(finding)}
          <StateTag finding={finding} />
        </a>
      ))}
      {gone.length > 0 && (
        <span class="hint" title={gone.map(({ name }) => name).join("\n")}>
          {formatCount(gone.length)} gone
        </span>
      )}
    </span>
  );
}

/** New findings and regressions. */
function freshOf(night: TrendCampaign | undefined): Finding[] {
  return (night?.findings ?? []).filter(({ state }) => state === "new" || state === "back");
}

/** Without this marker, a campaign that could not detect anything would look green. */
function MissedCanary(): VNode {
  return <span class="tag">missed a canary</span>;
}

/** Shown only if the change is notable. */
function DurationChange({ night }: { night: TrendCampaign | undefined }): VNode | null {
  const ratio = night?.durationRatio ?? 1;
  if (ratio > 0.8 && ratio < 1.25) return null;
  const percent = Math.round((ratio - 1) * 100);
  return (
    <small title="compared with the previous campaign">
      {" "}
      {percent > 0 ? "+" : "−"}
      {formatCount(Math.abs(percent))}%
    </small>
  );
}

/** Recurring campaigns, with one bar per campaign that links to its page. */
export function TrendList(props: {
  readonly trends: readonly Trend[];
  readonly chosen: string | undefined;
  readonly onChoose: (name: string) => void;
}): VNode | null {
  const repeated = props.trends.filter(({ nights }) => nights.length > 1);
  if (repeated.length === 0) return null;
  return (
    <Section id="trends" title="Trends" note={plural(repeated.length, "recurring campaign")}>
      <Table
        head={["Name", numeric("Campaigns"), "Runs by outcome (oldest first)", "Latest", "Changes"]}
      >
        {repeated.map((trend) => (
          <TrendRow key={`${trend.folder}/${trend.name}`} {...props} trend={trend} />
        ))}
      </Table>
    </Section>
  );
}

function TrendRow(props: {
  readonly trend: Trend;
  readonly chosen: string | undefined;
  readonly onChoose: (name: string) => void;
}): VNode {
  const { name, folder, nights } = props.trend;
  const shown = nights.slice(-barsMax);
  const most = Math.max(1, ...shown.map(({ campaign }) => total(campaign.counts)));
  const last = nights.at(-1) as TrendCampaign;
  const isChosen = props.chosen === name;
  return (
    <tr>
      <th scope="row">
        <button
          type="button"
          class="link"
          aria-pressed={isChosen}
          title="show this campaign only"
          onClick={() => props.onChoose(isChosen ? "" : name)}
        >
          {name} {folder !== "" && <small>{folder}</small>}
        </button>
      </th>
      <td class="number">{formatCount(nights.length)}</td>
      <td>
        <ol class="night-strip" aria-label={`history of ${name}`}>
          {shown.map(({ campaign }) => (
            <CampaignTick key={campaign.path} campaign={campaign} most={most} />
          ))}
        </ol>
      </td>
      <td>
        <a href={last.campaign.href}>{formatDay(last.campaign.startedAt)}</a>{" "}
        <Counts counts={last.campaign.counts} />
        {last.campaign.isBlind && <MissedCanary />}
      </td>
      <td>
        {changeInWords(last)}
        <DurationChange night={last} />
      </td>
    </tr>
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

function changeInWords(night: TrendCampaign): VNode {
  const count = (state: Finding["state"]) =>
    night.findings.filter((finding) => finding.state === state).length;
  const [fresh, back, gone] = [count("new"), count("back"), night.gone.length];
  const news = [
    ...(fresh > 0 ? [plural(fresh, "new finding")] : []),
    ...(back > 0 ? [plural(back, "regression")] : []),
  ];
  if (news.length + gone === 0) return <span class="hint">no changes</span>;
  return (
    <>
      {news.length > 0 && <b class="tone invalid">{news.join(", ")}</b>}
      {news.length > 0 && gone > 0 && ", "}
      {gone > 0 && `${formatCount(gone)} gone`}
    </>
  );
}
