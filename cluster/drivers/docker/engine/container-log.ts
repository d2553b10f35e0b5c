import { plainText } from "../../../interfaces/plain-text.ts";
import { hideSecretBytes } from "../../../interfaces/secrets.ts";
import type { Engine } from "./engine.ts";

/**
 * What a container wrote to standard output and error, in the order it came; of all its lives, as long
 * as the engine keeps it.
 */
export async function readContainerLog(
  container: ReturnType<Engine["getContainer"]>,
  options: { /** How many of its last lines; absent: all. */ readonly tail?: number } = {},
): Promise<Buffer> {
  const all = { stdout: true, stderr: true, follow: false } as const;
  return hideSecretBytes(joinLogFrames(await container.logs({ ...all, ...options })));
}

/** The last lines of a container's output, for quoting in a message. */
export async function readLastLines(
  container: ReturnType<Engine["getContainer"]>,
  tail: number,
): Promise<string> {
  return plainText((await readContainerLog(container, { tail })).toString()).trim();
}

const headerBytes = 8;

/**
 * The text of a log from the frames in which the engine sends it: one
 * byte of stream, three of zeros, four of length (big-endian), then the text. A torn last frame is cut.
 */
export function joinLogFrames(frames: Buffer): Buffer {
  const texts: Buffer[] = [];
  let at = 0;
  while (at + headerBytes <= frames.length) {
    const end = at + headerBytes + frames.readUInt32BE(at + 4);
    texts.push(frames.subarray(at + headerBytes, end));
    at = end;
  }
  return Buffer.concat(texts);
}
