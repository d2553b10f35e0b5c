/** A segment of the time axis. `left` and `width` are fractions of the whole axis. */
export type Stretch = {
  readonly from: number;
  readonly to: number;
  readonly left: number;
  readonly width: number;
  /** No core operation was in flight. The segment is compressed and marked. */
  readonly isGap: boolean;
};

export type Interval = { readonly from: number; readonly to: number };

/** A gap is compressed if it is this many times longer than the activity around it. */
const gapFactor = 3;
const gapWidth = 0.09;
/** The minimum width of the activity between two gaps, as a share of an even split. */
const clusterShare = 0.5;
const margin = 0.03;

/**
 * A time axis that keeps distant operations visible. It is linear except that long gaps are compressed. The segments are
 * contiguous and fill the axis. `intervals` must not be empty.
 */
export function coreScale(intervals: readonly Interval[]): Stretch[] {
  const clusters = clustersOf(intervals);
  const room = 1 - gapWidth * (clusters.length - 1);
  const durations = clusters.map(({ from, to }) => Math.max(1, to - from));
  const total = durations.reduce((sum, duration) => sum + duration, 0);
  const even = 1 / clusters.length;
  const stretches: Stretch[] = [];
  let left = 0;
  for (const [place, { from, to }] of clusters.entries()) {
    const before = clusters[place - 1];
    if (before !== undefined) {
      stretches.push({ from: before.to, to: from, left, width: gapWidth, isGap: true });
      left += gapWidth;
    }
    const share = (durations[place] ?? 0) / total;
    const width = room * (clusterShare * even + (1 - clusterShare) * share);
    stretches.push({ from, to, left, width, isGap: false });
    left += width;
  }
  return stretches;
}

/** The position of a time as a fraction of the axis, clamped to its ends. */
export function placeOn(stretches: readonly Stretch[], at: number): number {
  for (const { from, to, left, width } of stretches) {
    if (at < from) return left;
    if (at <= to) return left + (width * (at - from)) / Math.max(1, to - from);
  }
  return 1;
}

/** Whether any part of the range lies outside the gaps. */
export function isSeen(stretches: readonly Stretch[], from: number, to: number): boolean {
  return stretches.some((part) => !part.isGap && from <= part.to && to >= part.from);
}

/** Groups intervals that are close in time, and adds a margin around each group. */
function clustersOf(intervals: readonly Interval[]): Interval[] {
  const merged: { from: number; to: number }[] = [];
  for (const { from, to } of [...intervals].sort((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last !== undefined && from <= last.to) last.to = Math.max(last.to, to);
    else merged.push({ from, to });
  }
  const busy = merged.reduce((sum, { from, to }) => sum + to - from, 0);
  const limit = gapFactor * Math.max(busy, 1e6);
  const clusters: { from: number; to: number }[] = [];
  for (const one of merged) {
    const last = clusters.at(-1);
    if (last !== undefined && one.from - last.to <= limit) last.to = one.to;
    else clusters.push({ ...one });
  }
  return clusters.map(({ from, to }) => {
    const room = Math.max(1e5, (to - from) * margin);
    return { from: from - room, to: to + room };
  });
}
