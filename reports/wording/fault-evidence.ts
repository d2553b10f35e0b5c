import type { FaultResult } from "../result.ts";
import { formatTook, printable } from "./describe.ts";

/** The probes' evidence, after the event that triggered the fault: `Triggered 12 ms after restart on n2.` */
export function faultEvidence({ trigger, evidence }: FaultResult): string {
  if (trigger === undefined) return evidence;
  const { event, kind = event, node, line, delayMs } = trigger;
  const where = node === null ? "" : ` on ${node}`;
  const quote = line === undefined ? "" : `: "${line}"`;
  return `${printable(`Triggered ${formatTook(delayMs * 1e6)} after ${kind}${where}${quote}`)}. ${evidence}`;
}
