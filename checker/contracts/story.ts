/** The events that led to an anomaly, as a table with one column per participant. */
export type Story = {
  readonly title: string;
  /** The heading of the rows' positions. Default: "Time". */
  readonly axis?: string;
  readonly columns: readonly string[];
  /** In order of occurrence. */
  readonly rows: readonly StoryRow[];
};

export type StoryRow = {
  /** A time in nanoseconds, or a text label for the position. */
  readonly at: number | string;
  /** One cell per column; null if nothing happened there. */
  readonly cells: readonly (StoryCell | null)[];
};

/** `waits` marks a participant that is in doubt, or holds something back, until the next cell in its column. */
export type StoryCell = { readonly text: string; readonly mark?: "wrong" | "waits" };

/** An action of one participant. `time` is in nanoseconds. */
export type StoryEvent = StoryCell & { readonly time: number; readonly who: string };

/** Sorts the events by time. Columns follow the order of `events`. */
export function storyOf(title: string, events: readonly StoryEvent[]): Story {
  const columns = [...new Set(events.map(({ who }) => who))];
  const rows = [...events]
    .sort((a, b) => a.time - b.time)
    .map(({ time, who, ...cell }) => ({
      at: time,
      cells: columns.map((column) => (column === who ? cell : null)),
    }));
  return { title, columns, rows };
}
