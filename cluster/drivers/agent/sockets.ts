import { readFile } from "node:fs/promises";
import type { Address } from "../../interfaces/node-env.ts";

/** The peers of this pod's TCP connections. A Java program lists its IPv4 connections under IPv6. */
export async function establishedSockets(): Promise<(Address & { readonly ownPort: number })[]> {
  const read = (file: string) => readFile(file, "utf8").catch(() => "");
  const table = (await read("/proc/net/tcp")) + (await read("/proc/net/tcp6"));
  return [...table.matchAll(/:(\w{4}) \w*(\w{8}):(\w{4}) 01 /g)].map(
    ([, own, host = "", port]) => ({
      ownPort: Number(`0x${own}`),
      host: Buffer.from(host, "hex").reverse().join("."),
      port: Number(`0x${port}`),
    }),
  );
}
