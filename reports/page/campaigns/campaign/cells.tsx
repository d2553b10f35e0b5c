import type { VNode } from "preact";
import type { OverCampaigns } from "../../../campaign/campaign-summary.ts";
import { type Cell, cellInWords } from "../../../campaign/cells.ts";
import { type Flakiness, flakinessOf } from "../../../campaign/flakiness.ts";
import { driverTraits } from "../../../drivers.ts";
import { formatDuration, formatShare } from "../../../wording/campaign-format.ts";
import { plural } from "../../../wording/describe.ts";
import { DataTable, numeric, Section } from "../../shared/table.tsx";
import { Counts } from "../marks.tsx";

const rowsMax = 12;

/** Cells whose verdicts differ across seeds and campaigns. */
export function FlakySection(props: {
  readonly cells: Iterable<OverCampaigns>;
  readonly onChoose: (key: string) => void;
}): VNode {
  const all = flakinessOf(props.cells);
  const shown = all.filter(({ kind }) => kind !== "steady").slice(0, rowsMax);
  const steady = all.filter(({ kind }) => kind === "steady").length;
  return (
    <Section id="flaky" title="Flakiest combinations">
      {shown.length === 0 ? (
        <p class="hint">In every combination, all runs had the same verdict.</p>
      ) : (
        <>
          <DataTable
            head={[
              "Combination",
              numeric("Invalid"),
              <th class="wide-column">Rate (95% confidence interval)</th>,
              "Inconclusive",
            ]}
            rowHead={0}
            rows={shown.map((cell) => [
              <CellLink cell={cell} onChoose={props.onChoose} />,
              `${cell.invalid} of ${plural(cell.decided, "run")}`,
              <Rate {...cell} />,
              <Counts counts={cell.undecided} />,
            ])}
          />
          <p class="hint">
            {steady > 0 && `${plural(steady, "combination")} always had the same verdict. `}
            The rate covers all seeds and campaigns, and excludes inconclusive runs.
          </p>
        </>
      )}
    </Section>
  );
}

function Rate({ interval: [low, high], invalid, decided }: Flakiness): VNode {
  const share = decided === 0 ? 0 : invalid / decided;
  const percent = (value: number) => `${value * 100}%`;
  return (
    <>
      <span class="interval" aria-hidden="true">
        <span class="range" style={{ left: percent(low), width: percent(high - low) }} />
        <span class="point" style={{ left: percent(share) }} />
      </span>
      <small>
        {formatShare(share)} ({formatShare(low)} to {formatShare(high)})
      </small>
    </>
  );
}

/** Cells by how long their runs took in this campaign. */
export function SlowSection(props: {
  readonly cells: readonly Cell[];
  readonly onChoose: (key: string) => void;
}): VNode {
  const timed = props.cells.filter(({ medianMs }) => medianMs !== null);
  const isSimulated = timed.some(({ runs }) => driverTraits(runs[0]?.driver).isDeterministic);
  const shown = timed
    .sort((a, b) => (b.medianMs ?? 0) - (a.medianMs ?? 0) || (b.maxMs ?? 0) - (a.maxMs ?? 0))
    .slice(0, rowsMax);
  return (
    <Section id="slow" title="Slowest combinations" note={isSimulated ? "in simulated time" : ""}>
      <DataTable
        head={[
          "Combination",
          numeric("Runs"),
          numeric("Median duration"),
          numeric("Longest duration"),
        ]}
        rowHead={0}
        rows={shown.map((cell) => [
          <CellLink cell={cell} onChoose={props.onChoose} />,
          cell.ran,
          formatDuration(cell.medianMs ?? 0),
          formatDuration(cell.maxMs ?? 0),
        ])}
      />
    </Section>
  );
}

function CellLink(props: {
  readonly cell: Pick<Cell, "name" | "key">;
  readonly onChoose: (key: string) => void;
}): VNode {
  const { name, key } = props.cell;
  return (
    <button type="button" class="link" onClick={() => props.onChoose(key)}>
      {cellInWords(name)}
    </button>
  );
}
