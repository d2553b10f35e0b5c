import type { VNode } from "preact";
import { nightsOverdue } from "../../../campaign/missing-nights.ts";
import { missingInWords } from "../../../campaign/night-news.ts";
import type { Trend } from "../../../campaign/trend-over-nights.ts";

/** Lists overdue campaigns, which have no page that could report this. */
export function Overdue({ trends }: { trends: readonly Trend[] }): VNode {
  const overdue = trends.flatMap(({ name, folder, nights }) => {
    const starts = nights.map(({ campaign }) => campaign.startedAt);
    const missing = nightsOverdue(starts, Date.now());
    return missing.length === 0 ? [] : [{ key: `${folder}/${name}`, name, missing }];
  });
  return (
    <>
      {overdue.map(({ key, name, missing }) => (
        <p key={key} class="alarm">
          {name}: {missingInWords(missing)}
        </p>
      ))}
    </>
  );
}
