/** How much of the end of a node's log every driver keeps. */
export const logBytesMax: number = 8 * 2 ** 20;

/** The first line of a log that is incomplete. */
export function clipNotice(what: string): Buffer {
  return Buffer.from(`[whitewater] This log is clipped: ${what}.\n`);
}

/** The whole lines among the last `logBytesMax` bytes, after a notice if that leaves anything out. */
export function clipLog(log: Buffer): Buffer {
  if (log.length <= logBytesMax) return log;
  const notice = clipNotice(`only its last ${logBytesMax / 2 ** 20} MiB were saved`);
  const end = log.subarray(-logBytesMax);
  return Buffer.concat([notice, end.subarray(end.indexOf("\n") + 1)]);
}
