/** `3,900`, in every locale. */
export function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ",");
}

/** `1 operation`, `2 operations`. */
export function plural(count: number, noun: string, many = `${noun}s`): string {
  return `${formatCount(count)} ${count === 1 ? noun : many}`;
}

/** `once`, `3 times`. */
export function times(count: number): string {
  return count === 1 ? "once" : plural(count, "time");
}

/** `2 lost, 1 stale`. Omits counts of zero. */
export function listCounts(counts: Readonly<Record<string, number>>): string {
  const found = Object.entries(counts).filter(([, count]) => count > 0);
  return found.map(([name, count]) => `${formatCount(count)} ${name}`).join(", ");
}

/** A measured duration: `0.4 ms`, `1,387 ms`. */
export function formatMs(ms: number): string {
  return `${ms < 10 ? Number(ms.toFixed(1)) : formatCount(Math.round(ms))} ms`;
}

/** A configured duration, without rounding: `10 s`, `250 ms`. */
export function formatLimit(ms: number): string {
  return ms >= 1000 && ms % 1000 === 0 ? `${ms / 1000} s` : `${ms} ms`;
}
