import crypto from "node:crypto";
import { pick, type Runtime, refuseRest } from "./runtime.ts";
import type { Callback } from "./turns.ts";

const pure = `createHash createHmac hash Hash Hmac getHashes timingSafeEqual pbkdf2Sync scryptSync hkdfSync
  createCipheriv createDecipheriv createSecretKey`;

/** `node:crypto` for a user's program in the simulator. Its randomness comes from the seed, so that a run repeats. */
export function createCrypto({ rng, timers, turns }: Runtime): object {
  const randomFillSync = <View extends ArrayBufferView | ArrayBuffer>(
    view: View,
    offset = 0,
    size = Number.POSITIVE_INFINITY,
  ): View => {
    const all = ArrayBuffer.isView(view)
      ? new Uint8Array(view.buffer, view.byteOffset, view.byteLength)
      : new Uint8Array(view);
    const unit = (view as Partial<Uint8Array>).BYTES_PER_ELEMENT ?? 1;
    const bytes = all.subarray(offset * unit, (offset + size) * unit);
    for (let at = 0; at < bytes.length; at++) bytes[at] = rng.uint32();
    return view;
  };
  const randomBytes = (size: number): Buffer => randomFillSync(Buffer.alloc(size));
  const randomInt = (first: number, second?: number): number =>
    second === undefined ? rng.int(0, first - 1) : rng.int(first, second - 1);
  const randomUUID = (): string => {
    const format = `$1-$2-4$3-${rng.int(8, 11).toString(16)}$4-`;
    return randomBytes(15)
      .toString("hex")
      .replace(/(.{8})(.{4})(.{3})(.{3})/, format);
  };
  const withCallback =
    (draw: (...args: never[]) => unknown) =>
    (...args: unknown[]): unknown => {
      const done = typeof args.at(-1) === "function" ? (args.pop() as Callback) : null;
      const value = draw(...(args as never[]));
      return done === null ? value : void timers.setImmediate(done, null, value);
    };
  const web = { getRandomValues: (view: Uint8Array) => randomFillSync(view), randomUUID };
  return {
    ...pick(crypto, pure),
    ...web,
    webcrypto: refuseRest(turns, "crypto.", crypto.webcrypto, { ...web }),
    randomFillSync,
    randomFill: withCallback(randomFillSync),
    randomBytes: withCallback(randomBytes),
    randomInt: withCallback(randomInt),
  };
}
