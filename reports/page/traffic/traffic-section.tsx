import type { VNode } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import type { Focus } from "../../explanation/anomaly-view.ts";
import { momentsOf } from "../../traffic/moments.ts";
import type { Traffic } from "../../traffic/traffic.ts";
import type { ViewModel } from "../../view-model.ts";
import {
  describeCall,
  formatCount,
  formatMoment,
  plural,
  truncated,
} from "../../wording/describe.ts";
import { runEntries } from "../sections/log-entries.ts";
import { part } from "../shared/parts.ts";
import { Section } from "../shared/table.tsx";
import { Diagram } from "./diagram.tsx";
import { type Filter, filterRows, lanesOf, type Row, rowsOf, withEntries } from "./diagram-rows.ts";

type Props = { readonly view: ViewModel; readonly focus: Focus | undefined };

const jumpsMax = 6;

/** The messages and the output of a user's program. It opens at the start of the selected anomaly. */
export function TrafficSection({ view, focus }: Props): VNode {
  const { all, note } = useTraffic();
  const [filter, setFilter] = useState<Filter>({ text: "", lane: null, hasOutput: true });
  const [target, setTarget] = useState({ at: Number.NEGATIVE_INFINITY });
  const [selected, setSelected] = useState<Row | null>(null);
  const jump = (at = Number.NEGATIVE_INFINITY): void => {
    setSelected(null);
    setTarget({ at });
  };
  useEffect(() => jump(focus && momentsOf(focus)[0]), [focus]);
  const lanes = useMemo(() => lanesOf(all, view.result.nodes), [all]);
  const rows = useMemo(
    () => withEntries(filterRows(all, filter), runEntries(view.bands, focus ? [focus] : [])),
    [all, filter, focus],
  );
  const named = focus?.operations.filter((one) => one.part !== "context").slice(-jumpsMax) ?? [];
  return (
    <Section id="messages" title="Messages" note={note}>
      <div class="bar">
        <input
          type="search"
          placeholder="Filter: n1 read lost"
          aria-label="Filter the messages"
          value={filter.text}
          onInput={(event) => setFilter({ ...filter, text: event.currentTarget.value })}
        />
        <label>
          <input
            type="checkbox"
            checked={filter.hasOutput}
            onChange={() => setFilter({ ...filter, hasOutput: !filter.hasOutput })}
          />{" "}
          stderr
        </label>
        <div class="tools">
          {named.length > 0 && "Go to"}
          {named.map((one) => (
            <button type="button" class="jump" key={one.index} onClick={() => jump(one.call)}>
              {truncated(describeCall(one), 24)} at {formatMoment(one.call)}
            </button>
          ))}
        </div>
      </div>
      <Diagram
        rows={rows}
        lanes={lanes}
        target={target}
        selected={selected}
        bands={view.bands}
        lane={filter.lane}
        onLane={(lane) => setFilter({ ...filter, lane })}
        onSelect={setSelected}
      />
      <div class="diagram-details" aria-live="polite">
        <p class="hint">{selected === null ? hint : describe(selected)}</p>
        <code>{selected?.message?.body ?? selected?.text}</code>
      </div>
    </Section>
  );
}

const hint =
  "Time runs down, not to scale. A cross is a lost message, a square is a line of stderr, and a shaded lane is under a fault. " +
  "Select a row for its whole text, or a lane's name to filter.";

function useTraffic(): { all: readonly Row[]; note: string } {
  const [loaded, setLoaded] = useState({ all: [] as Row[], note: "loading" });
  useEffect(() => {
    part("traffic")
      .then((text) => {
        const traffic: Traffic = JSON.parse(text);
        const { total, messages } = traffic;
        const note =
          messages.length === total
            ? plural(total, "message")
            : `${formatCount(messages.length)} of ${formatCount(total)} in traffic.jsonl`;
        setLoaded({ all: rowsOf(traffic), note });
      })
      .catch(() => setLoaded({ all: [], note: "cannot be loaded; see traffic.jsonl" }));
  }, []);
  return loaded;
}

function describe({ at, who, message }: Row): string {
  if (message === undefined) return `${who} at ${formatMoment(at, 6)}`;
  const times = message.arrivals.map((time) => formatMoment(time, 6)).join(" and ");
  const fate = times === "" ? "had not arrived when the run ended" : `arrived at ${times}`;
  const stale = message.isStale
    ? ". It is stale: the last write to its key gives another response."
    : "";
  return `${who}, sent at ${formatMoment(message.sentAt, 6)}, ${fate}${stale}`;
}
