import { closeSync, openSync, readlinkSync } from "node:fs";
import { containersOf, processesOf } from "./cgroups.ts";
import { namespaceOf, oldestOf, readText, sharesMachine, unlessGone } from "./processes.ts";

export type NetworkNamespace = {
  readonly id: string;
  /** Its IPv4 addresses, except for loopback. */
  readonly addresses: readonly string[];
  /** The option for `nsenter`. It names an open file, because a pid could pass to another process. */
  readonly option: string;
  close(): void;
};

/** The network of a pod's oldest process, which is usually its sandbox. Null if it has none that is separate from the machine. */
export function openNetwork(pod: string): NetworkNamespace | null {
  const pid = oldestOf(containersOf(pod).flatMap(processesOf));
  if (pid === null || sharesMachine(pid)) return null;
  const id = namespaceOf(pid, "net");
  const file = id === null ? null : unlessGone(() => openSync(`/proc/${pid}/ns/net`, "r"));
  if (file === null) return null;
  const path = `/proc/${process.pid}/fd/${file}`;
  const close = (): void => closeSync(file);
  const routes = readText(`/proc/${pid}/net/fib_trie`);
  const local = new Set(routes.match(/[\d.]+(?=\n\s+\/32 host LOCAL)/g));
  const addresses = [...local].filter((address) => !address.startsWith("127."));
  if (readlinkSync(path) === id && processesOf(pod).includes(pid))
    return { id, addresses, option: `--net=${path}`, close };
  close();
  return null;
}
