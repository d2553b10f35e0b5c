import { ClusterError } from "../interfaces/errors.ts";
import { quotable } from "../interfaces/utilities/plain-text.ts";
import type { FileSource } from "./save-files.ts";

// Unless its system file has `network: open`, a system cannot reach servers outside the test. That may be why it fails to
// start.

/** What a driver has isolated, as far as the boot has come. */
export type Isolation = {
  isOn: boolean;
  /** For processes: the ports of the test. A refusal on any other port of the loopback interface is the isolation's. */
  ownPorts?: ReadonlySet<number>;
};

const unreachable =
  /ENETUNREACH|network (is )?unreachable|EAI_AGAIN|\bENOTFOUND|name resolution|(not|n't) (resolve|translate) host|unknown ?host|lookup \S+ on \S+:53|bad address/i;
const refused = /ECONNREFUSED|connection refused|(not|n't) connect to/i;
const logBytesMax = 2 ** 16;

/** Adds advice to an error that the isolation may have caused. The advice quotes the line of output that has the address. */
export async function explainIsolation(
  error: unknown,
  { isOn, ownPorts }: Isolation,
  sources: Iterable<FileSource>,
): Promise<void> {
  if (!isOn || !(error instanceof Error)) return;
  const logs = [...sources].map(({ read }) => read("log", logBytesMax).catch(() => ""));
  const lines = quotable([...(await Promise.all(logs)), error.message].join("\n")).split("\n");
  const isOutside = (line: string): boolean =>
    /[/\d]/.test(line) && !line.match(/\d+/g)?.some((port) => ownPorts?.has(Number(port)));
  const blocked = lines.find(
    (line) => unreachable.test(line) || (ownPorts && refused.test(line) && isOutside(line)),
  );
  // A program may give up without saying why.
  const hasFailedToStart =
    error instanceof ClusterError &&
    !lines.some((line) => /module.?not.?found/i.test(line)) &&
    (error.code === "E_NODE_EXITED" || error.details.waitedMs !== undefined);
  if (blocked === undefined && !hasFailedToStart) return;
  const quoted = blocked?.trim().slice(0, 300) ?? "";
  const advice = ownPorts ? "name it in `stores`, or " : "";
  error.message +=
    `\n  The system cannot reach servers outside the test${quoted && `, and it printed: ${quoted}`}` +
    `\n  If it needs one that holds no real data, ${advice}write \`network: open\` in the system file`;
}
