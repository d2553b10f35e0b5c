import { posix } from "node:path";
import { pipeline } from "node:stream/promises";
import { extract } from "tar-stream";
import { clipNotice } from "../../../interfaces/utilities/clip-log.ts";
import { globToRegExp } from "../../../interfaces/utilities/glob.ts";
import { readContainerLog } from "../engine/container-log.ts";
import { statusOf } from "../engine/engine-error.ts";
import { runScript } from "../engine/run-script.ts";
import type { Pod } from "./pod.ts";
import type { Container } from "./pod-software.ts";

type Files = { readonly bytes: Buffer; readonly isClipped: boolean };

const fileBytesMax = 1_000_000;
/** The exit code by which the script says that it clipped a file. */
const clippedCode = 3;
const tailScript = `code=0
for file in $1; do
  echo "==> $file"
  tail -c ${fileBytesMax} "$file" && [ "$(wc -c <"$file")" -gt ${fileBytesMax} ] && code=${clippedCode}
done
exit $code`;

/** Docker starts a new log file at 8 MB and keeps one older file. It stores about 70 bytes with each line. */
const rotation = { bytes: 8_000_000, bytesPerLine: 70 } as const;

/** The log of a node. The lines of an application's service get their times, because many services print none. */
export function readPodLogs({ container, logs, service, originNs }: Pod): Promise<Buffer> {
  const originMs = Date.now() - (Number(process.hrtime.bigint()) - originNs) / 1e6;
  return readLogs(container, logs, service && originMs);
}

/** What a container printed, followed by the ends of the files that match `patterns`. */
export async function readLogs(
  container: Container,
  patterns: readonly string[],
  originMs?: number,
): Promise<Buffer> {
  const printed = await readContainerLog(container, { originMs });
  const files = await Promise.all(patterns.map((pattern) => readFiles(container, pattern)));
  const reasons = [
    ...(hasRotated(printed)
      ? ["Docker may have dropped the oldest output, because it keeps only 8 to 16 MB"]
      : []),
    ...(files.some(({ isClipped }) => isClipped)
      ? [`only the last ${fileBytesMax / 1e6} MB of each file in \`logs\` was saved`]
      : []),
  ];
  const notice = reasons.length === 0 ? [] : [clipNotice(reasons.join("; "))];
  return Buffer.concat([...notice, printed, ...files.map(({ bytes }) => bytes)]);
}

/** For each pattern, the ends of the files that match it. */
export async function readLogFiles(
  container: Container,
  patterns: readonly string[],
): Promise<string[]> {
  const files = await Promise.all(patterns.map((pattern) => readFiles(container, pattern)));
  return files.map(({ bytes }) => String(bytes));
}

/** Docker does not report a rotation, so this estimates the size of its JSON files. */
function hasRotated(printed: Buffer): boolean {
  let size = printed.length;
  for (const byte of printed) {
    if (byte === 0x0a) size += rotation.bytesPerLine;
    else if (byte === 0x22 || byte === 0x5c) size += 1;
    // Control characters, &, < and > are stored as \u00XX.
    else if (byte < 0x20 || byte === 0x26 || byte === 0x3c || byte === 0x3e) size += 5;
  }
  return size >= 0.95 * rotation.bytes;
}

async function readFiles(container: Container, pattern: string): Promise<Files> {
  const { code, said, isStopped } = await runScript(container, tailScript, { args: [pattern] });
  if (code === null && !isStopped) return copyFiles(container, pattern);
  return { bytes: Buffer.from(`${said}\n`), isClipped: code === clippedCode };
}

/** A node that is down runs no script, and its files often say why it is down. Docker can still copy them. */
async function copyFiles(container: Container, pattern: string): Promise<Files> {
  const { Config: config } = await container.inspect();
  const absolute = posix.resolve(config.WorkingDir || "/", pattern);
  const wildcard = absolute.search(/[*?[]/);
  const path = wildcard < 0 ? absolute : posix.dirname(`${absolute.slice(0, wildcard)}x`);
  const matcher = globToRegExp(absolute);
  const parts: Buffer[] = [];
  let isClipped = false;
  const archive = extract().on("entry", ({ name, type, size }, content, next) => {
    const file = posix.join(posix.dirname(path), name);
    if (type === "file" && matcher.test(file)) {
      isClipped ||= size > fileBytesMax;
      let skip = Math.max(size - fileBytesMax, 0);
      parts.push(Buffer.from(`==> ${file}\n`));
      content.on("data", (data) => {
        const chunk = data as Buffer;
        if (skip < chunk.length) parts.push(chunk.subarray(skip));
        skip = Math.max(skip - chunk.length, 0);
      });
    }
    content.on("end", next).resume();
  });
  try {
    await pipeline(await container.getArchive({ path }), archive);
  } catch (error) {
    const why = statusOf(error) === 404 ? "no such file" : String(error);
    parts.push(Buffer.from(`==> ${pattern}: ${why}\n`));
  }
  return { bytes: Buffer.concat(parts), isClipped };
}
