// Tells requests from responses in iptables rules, for counting the calls between services and for faults on them.

/** As the kernel's connection tracking names them: from the caller, and to it. */
export type Direction = "ORIGINAL" | "REPLY";

/** By default, Linux gives a caller one of the high ports. */
const [low, high] = ["0:32767", "32768:65535"];

let mayBeLate = false;

/**
 * For an agent that may start after its pod's program. Tracking then takes whoever sends next on an open connection for its
 * caller, so the ports decide wherever they can.
 */
export function distrustTracking(): void {
  mayBeLate = true;
}

/** The iptables matches for the TCP packets of one direction. No packet meets two of them. */
export function matchesOf(direction: Direction): string[][] {
  const tracked = ["-m", "conntrack", "--ctdir", direction];
  if (!mayBeLate) return [tracked];
  const ports = (from: string, to: string): string[] => ["--sport", from, "--dport", to];
  const evident = direction === "ORIGINAL" ? ports(high, low) : ports(low, high);
  return [evident, ...[low, high].map((both) => [...ports(both, both), ...tracked])];
}
