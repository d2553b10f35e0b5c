import type { VNode } from "preact";
import {
  rareErrorsInWords,
  type SearchProgress,
  searchInWords,
  searchStart,
} from "../../../campaign/search-progress.ts";
import { formatDuration } from "../../../wording/campaign-format.ts";
import { formatCount, plural } from "../../../wording/describe.ts";
import { prose } from "../../shared/prose.tsx";
import { Section } from "../../shared/table.tsx";

const curves = { situations: "Kinds of fault sequence", templates: "Log templates" } as const;

/** What each search has reached over time. A curve that flattens shows that more time finds little. */
export function SearchSection({ searches }: { searches: readonly SearchProgress[] }): VNode | null {
  if (searches.length === 0) return null;
  return (
    <Section id="search" title="Search">
      {searches.map((search, at) => (
        <div key={at}>
          <p>{searchInWords(search)}</p>
          {rareErrorsInWords(search).map((text) => (
            <p key={text}>{prose(text)}</p>
          ))}
          <div class="curves">
            <Curve search={search} of="situations" />
            <Curve search={search} of="templates" />
          </div>
          <Templates
            title={`The latest ${plural(search.newTemplates.length, "new log template")}`}
            all={search.newTemplates}
          />
          <Templates
            title="The errors of clients, rarest first, each with its first run"
            all={(search.errors ?? []).map(
              ({ template, count, run }) => `${formatCount(count)} × ${template} (${run})`,
            )}
          />
          <Templates
            title="Log templates that earlier campaigns reached and this one missed, oldest first"
            all={search.missedTemplates?.first ?? []}
          />
        </div>
      ))}
      <p class="hint">
        Fault sequences are of one kind if they have the same faults and targets. A log template is
        a line without its numbers. The shaded part is this campaign.
      </p>
    </Section>
  );
}

function Templates({ title, all }: { title: string; all: readonly string[] }): VNode | null {
  return all.length === 0 ? null : (
    <details>
      <summary>{title}</summary>
      <pre class="templates">{all.join("\n")}</pre>
    </details>
  );
}

function Curve({ search, of }: { search: SearchProgress; of: keyof typeof curves }): VNode {
  const last = search.points.at(-1) ?? searchStart;
  const xOf = (loadMs: number): number => (100 * loadMs) / Math.max(1, last.loadMs);
  const line = [searchStart, ...search.points].map(
    (point) => `${xOf(point.loadMs)},${100 - (95 * point[of]) / Math.max(1, last[of])}`,
  );
  const fromX = xOf(search.start.loadMs);
  const time = formatDuration(Math.round(last.loadMs / 1000) * 1000);
  return (
    <figure>
      <figcaption>
        {curves[of]}: <strong>{formatCount(last[of])}</strong>
      </figcaption>
      <svg
        viewBox="0 0 100 100"
        preserveAspectRatio="none"
        role="img"
        aria-label={`${curves[of]} over ${time} under load`}
      >
        <rect x={fromX} width={100 - fromX} height="100" />
        <polyline points={line.join(" ")} />
      </svg>
      <div class="hint">
        <span>0</span>
        <span>{time} under load</span>
      </div>
    </figure>
  );
}
