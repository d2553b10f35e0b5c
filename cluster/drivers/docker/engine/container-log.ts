import { hideSecretBytes } from "../../../interfaces/secrets/secrets.ts";
import { outputSummary } from "../../../interfaces/utilities/output-summary.ts";
import { quotable } from "../../../interfaces/utilities/plain-text.ts";
import type { Engine } from "./engine.ts";

type LogOptions = {
  /** How many of the last lines to read. Default: all. */
  readonly tail?: number;
  /** Leaves out the lines before this wall-clock time, in seconds. */
  readonly since?: number;
  /** If present, each line starts with the seconds from this wall-clock time until the engine received the line. */
  readonly originMs?: number | undefined;
};

/** A container's standard output and error in order, across restarts, as far as the engine has kept them. */
export async function readContainerLog(
  container: ReturnType<Engine["getContainer"]>,
  { originMs, ...options }: LogOptions = {},
): Promise<Buffer> {
  const all = { stdout: true, stderr: true, follow: false } as const;
  const frames = await container.logs({ ...all, ...options, timestamps: originMs !== undefined });
  return hideSecretBytes(joinLogFrames(frames, originMs));
}

/** The last lines of a container's output, for quoting in a message. */
export async function readLastLines(
  container: ReturnType<Engine["getContainer"]>,
  tail: number,
): Promise<string> {
  return quotable((await readContainerLog(container, { tail })).toString()).trim();
}

/** The end of a failed container's output, on one line. It reads enough lines to find the message above a long stack trace. */
export async function summarizeLog(container: ReturnType<Engine["getContainer"]>): Promise<string> {
  return outputSummary(await readLastLines(container, 300));
}

const headerBytes = 8;
const newline = 0x0a;

/**
 * Extracts a log's text from the engine's frames: one stream byte, three zero bytes, a four-byte big-endian length, then the
 * text. A truncated last frame yields the bytes that are present. With `originMs`, each text starts with the engine's timestamp.
 */
export function joinLogFrames(frames: Buffer, originMs?: number): Buffer {
  const texts: Buffer[] = [];
  let at = 0;
  while (at + headerBytes <= frames.length) {
    const end = at + headerBytes + frames.readUInt32BE(at + 4);
    const text = frames.subarray(at + headerBytes, end);
    const start = originMs === undefined ? 0 : text.indexOf(" ") + 1;
    // The engine splits a long line into several frames, and stamps each of them.
    if (originMs !== undefined && (texts.at(-1)?.at(-1) ?? newline) === newline) {
      const ms = Date.parse(text.toString("latin1", 0, start).trim()) - originMs;
      texts.push(Buffer.from(`${(Math.max(0, ms) / 1000).toFixed(3)} `));
    }
    texts.push(text.subarray(start));
    at = end;
  }
  return Buffer.concat(texts);
}
