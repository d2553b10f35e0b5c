/** A workload that a simulated campaign runs quickly: puts on two keys under partitions. */
export function putsWorkload(duration: string): string {
  return `
name: puts
system: raft-kv
nodes: 3
duration: ${duration}
rate: 100/s
keys: { count: 2 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis: partitions
after: { settle: 500ms }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 20 }]
`;
}
