/** Browsers cannot lay out taller elements. Beyond this height, scrolling takes larger steps. */
const heightMax = 8e6;

/** The rows of a long table that are rendered. */
export type RowWindow = {
  readonly first: number;
  /** Exclusive. */
  readonly end: number;
  /** Pixels above the first rendered row. */
  readonly top: number;
  /** The height of the whole table in pixels. */
  readonly height: number;
};

export type Scrolled = {
  readonly count: number;
  readonly rowHeight: number;
  /** The scroll offset and the visible height, in pixels. */
  readonly scrollTop: number;
  readonly seen: number;
};

/** The visible rows and a few around them. */
export function windowOf({ count, rowHeight, scrollTop, seen }: Scrolled): RowWindow {
  const height = Math.min(count * rowHeight, Math.max(heightMax, seen));
  const atOnce = Math.ceil(seen / rowHeight);
  const share = height > seen ? Math.max(0, Math.min(1, scrollTop / (height - seen))) : 0;
  const isExact = count * rowHeight <= heightMax;
  const topRow = isExact ? scrollTop / rowHeight : share * (count - seen / rowHeight);
  const first = Math.max(0, Math.min(count - 1, Math.floor(topRow)) - around);
  const end = Math.min(count, Math.floor(topRow) + atOnce + 1 + around);
  return { first, end, top: scrollTop - (topRow - first) * rowHeight, height };
}

const around = 4;

/** The scroll offset that makes `row` visible. Unchanged if it is already visible. */
export function scrollTo(row: number, scrolled: Scrolled): number {
  const { count, rowHeight, scrollTop, seen } = scrolled;
  const { height } = windowOf(scrolled);
  const isExact = count * rowHeight <= heightMax;
  const steps = Math.max(1, count - seen / rowHeight);
  const perRow = isExact ? rowHeight : (height - seen) / steps;
  const topRow = scrollTop / perRow;
  const rowsSeen = seen / rowHeight;
  if (row < topRow) return Math.min(row * perRow, Math.max(0, height - seen));
  if (row + 1 > topRow + rowsSeen) return (row + 1 - rowsSeen) * perRow;
  return scrollTop;
}
