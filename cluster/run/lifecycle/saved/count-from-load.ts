import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { hasCode } from "../../../../reports/errors.ts";

/**
 * Patterns for the timestamp of a line, and the text before it, in each collected file or folder. Logs use seconds, and the
 * others nanoseconds.
 */
const stamps = {
  trace: { pattern: /(\{"mono":)(\d+)(?=,"wall":)/g, unitNs: 1 },
  messages: { pattern: /^(\{"mono":)(\d+)(?=,"kind":)/gm, unitNs: 1 },
  assertions: { pattern: /^(\{"mono":)(\d+)(?=,"kind":)/gm, unitNs: 1 },
  logs: { pattern: /^()(\d{1,9}\.\d{3,9})(?= )/gm, unitNs: 1e9 },
  "kubernetes.jsonl": { pattern: /^(\{"time":)(\d+)(?=,"kind":)/gm, unitNs: 1 },
};

/**
 * Rebases the timestamps in the nodes' files to the start of the load, to match the history. Earlier times become negative.
 * Nodes count from the boot request, because the start of the load is not yet known then.
 */
export async function countFromLoad(
  runDir: string,
  loadNs: number,
  ...entries: readonly (keyof typeof stamps)[]
): Promise<void> {
  for (const entry of entries) {
    const { pattern, unitNs } = stamps[entry];
    const path = join(runDir, entry);
    const files = await readdir(path).then(
      (names) => names.map((name) => join(path, name)),
      (error: unknown) => (hasCode(error, "ENOTDIR") ? [path] : []),
    );
    for (const file of files.filter((one) => /\.(jsonl|log)$/.test(one))) {
      const count = (_: string, before: string, stamp: string): string => {
        const decimals = stamp.split(".")[1]?.length ?? 0;
        return before + (Number(stamp) - loadNs / unitNs).toFixed(decimals);
      };
      try {
        // latin1 preserves every byte, whatever the log's encoding.
        const text = await readFile(file, "latin1");
        await writeFile(file, text.replace(pattern, count), "latin1");
      } catch (error) {
        // A partly converted file would show wrong times, and this error must not hide the run's findings.
        await rm(file, { force: true }).catch(() => {});
        await writeFile(`${file}.error`, `${String(error)}\n`).catch(() => {});
      }
    }
  }
}
