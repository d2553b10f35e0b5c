/** The packages of Go's library in which a lab's goroutines wait or work, and the course's own plumbing. */
const library =
  /^(runtime|internal|sync|time|testing|context|reflect|encoding|bytes|bufio|strings|strconv|unicode|sort|slices|maps|fmt|log|io|os|syscall|math|crypto|_testmain)\b|\/lab(rpc|gob)\//;

/** Counts the goroutines of a stack dump by their state and their innermost line in the lab. Those that can run come first. */
export function summarizeStacks(dump: string): string[] {
  const counts = new Map<string, number>();
  for (const stack of dump.split(/^goroutine (?=\d)/m).slice(1)) {
    const state = /\[([^,\]]+)/.exec(stack)?.[1]?.replace(/^runn(ing|able)/, "busy");
    const frames = stack.split("\ncreated by ")[0]?.match(/(?<=^\t)\S+:\d+/gm);
    const place = frames?.find((frame) => !library.test(frame));
    if (place === undefined) continue;
    const key = `[${state}] at ${place}`;
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  const rank = (key: string): number => (key.startsWith("[busy") ? 0 : 1);
  return [...counts]
    .sort(([a, countA], [b, countB]) => rank(a) - rank(b) || countB - countA)
    .map(([key, count]) => `${count} goroutine${count === 1 ? "" : "s"} ${key}`);
}
