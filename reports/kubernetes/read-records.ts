import { join } from "node:path";
import { readPlain } from "../campaign/files/read-plain-file.ts";
import { parseJsonLine } from "../nodes/byte-lines.ts";
import { fieldsOf, isListOf, isNumber, isText } from "../schema/shapes.ts";
import { printable, truncated } from "../wording/describe.ts";
import { type KubernetesRecords, kubernetesFile } from "./records.ts";

const bytesMax = 128 * 2 ** 20;
const charactersMax = 300;

/** Returns null for a run without a readable file. */
export async function readKubernetes(runDir: string): Promise<KubernetesRecords | null> {
  const text = await readPlain(join(runDir, kubernetesFile), bytesMax);
  return text === null ? null : parseRecords(text);
}

/** Skips the lines that it does not understand. */
export function parseRecords(text: string): KubernetesRecords {
  const records: Omit<KubernetesRecords, "truncatedAt"> = { pods: [], services: [], events: [] };
  const lines = text.trimEnd().split("\n").map(parseJsonLine);
  let latest = 0;
  for (const line of lines.map(fieldsOf)) {
    const { time, kind, nodes } = line;
    if (!isNumber(time)) continue;
    latest = time;
    const texts = <Name extends string>(...names: Name[]) =>
      Object.fromEntries(names.map((name) => [name, shown(line[name])])) as Record<Name, string>;
    if (kind === "pod")
      records.pods.push({ time, ...texts("node", "pod", "uid", "machine", "state") });
    if (kind === "event")
      records.events.push({ time, ...texts("node", "object", "type", "reason", "message") });
    if (kind === "service" && isListOf(nodes, isText))
      records.services.push({ time, ...texts("service"), nodes: nodes.map(shown) });
  }
  return { ...records, truncatedAt: lines.at(-1) === null ? latest : null };
}

function shown(value: unknown): string {
  return isText(value) ? truncated(printable(value.trim()), charactersMax) : "";
}
