import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Test } from "tap";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import type { Completion, Invocation } from "../../interfaces/system.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { type ClientPlace, RunClients } from "../clients/run-clients.ts";
import { readSystem } from "../read-system.ts";
import type { SystemFile } from "../system-file.ts";

const { models } = await loadRegistries();

/** Reads a system file whose first three lines are given. */
export function systemWith(t: Test, keys: string): SystemFile {
  const folder = mkdtempSync(join(tmpdir(), "whitewater-requests-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "s.yaml"), `system: s\nimage: s\nport: 1\n${keys}`);
  return readSystem(join(folder, "s.yaml"), models);
}

/** The nodes n1, n2 and so on listen at these ports. */
export function envAt(ports: readonly number[]): ClientEnv {
  const addresses = ports.map((port, at) => [`n${at + 1}`, { host: "127.0.0.1", port }]);
  return { addresses: Object.fromEntries(addresses) } as ClientEnv;
}

export type Ask = (f: string, value?: unknown, more?: Partial<Invocation>) => Promise<Completion>;

/** A client that is pinned to n1, and uses the key `k`. */
export function requestClient(
  t: Test,
  keys: string,
  ports: readonly number[],
  place: Partial<ClientPlace> = {},
): Ask {
  const clients = new RunClients(systemWith(t, keys), envAt(ports));
  const own = { name: "client", number: 0, home: "n1", route: "pinned", timeoutMs: 5000 } as const;
  const client = clients.open({ ...own, ...place });
  t.teardown(() => client.close());
  return (f, value, more) =>
    new Promise((resolve) => client.invoke({ f, key: "k", value, ...more }, resolve));
}
