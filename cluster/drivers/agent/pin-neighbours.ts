import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { AgentCalls } from "./agent-protocol.ts";

// Adds permanent ARP entries for a node's peers, because a large cluster would overflow the kernel's table of learned ones.

// SIOCSARP with a `struct arpreq` whose flags are ATF_PERM and ATF_COM. Node has no ioctl, and the image may lack `ip`.
const script = `
socket(S, 2, 2, 0) or die "cannot open a socket: $!\\n";
while (my ($ip, $mac) = splice(@ARGV, 0, 2)) {
  my $entry = pack("S x2 C4 x8 S (H2)6 x8 i x32", 2, split(/\\./, $ip), 1, split(/:/, $mac), 6);
  ioctl(S, 0x8955, $entry) or die "cannot add an ARP entry for $ip: $!\\n";
}`;

export const pinNeighbours: AgentCalls["pin"] = async ({ peers }) => {
  await promisify(execFile)("perl", ["-e", script, ...peers.flat()]);
};
