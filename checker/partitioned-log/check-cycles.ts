import { components } from "../transactions/graph/components.ts";
import { partOf } from "../transactions/graph/derived-graphs.ts";
import { dependencies, type Graph, GraphBuilder } from "../transactions/graph/graph.ts";
import { shortestCycleIn } from "../transactions/graph/shortest-way.ts";
import type { Call } from "./calls.ts";
import type { Log } from "./log.ts";
import type { Entry } from "./messages.ts";
import { type Violations, what, who } from "./violations.ts";

type Read = Pick<Entry, "message" | "offset" | "by">;

const { ww, wr } = dependencies;

/**
 * Finds transactions of a partitioned log that polled each other's messages (a cycle of write-read edges). Kafka interleaves the
 * writes of transactions, so a cycle with a write-write edge is only counted in a note, and is no violation.
 */
export function checkCycles(log: Log, found: Violations): void {
  const { transactions } = log;
  if (transactions.length === 0) return;
  const { graph, reads } = graphOf(log);
  for (const component of components(graph, ww | wr)) {
    if (partOf(graph, component, ww).graph.targets.length > 0) found.note("writeCycles");
  }
  for (const component of components(graph, wr)) {
    if (!log.guarantees.isReadCommitted) {
      found.note("readCycles");
      continue;
    }
    const steps = shortestCycleIn(graph, component, wr).map(({ from: writer, to: reader }) => {
      const entry = reads[reader]?.find(({ message }) => message.send === transactions[writer]);
      const { message, offset } = entry as Entry;
      return { message, offset, by: transactions[reader] as Call };
    });
    const [{ message, offset, by }] = steps as [Read];
    const describe = (step: Read): string =>
      `${who(step.by)} received ${what(step.message, step.offset)} from op ${step.message.send?.index}`;
    found.add("read-cycle", log.partition(message.key), offset, () => ({
      calls: [by, ...steps.map((step) => step.by)],
      reason: steps.map(describe).join(", and "),
      allowedBy: "isolation: read-uncommitted",
    }));
  }
}

/** `reads` has the entries behind the write-read edges into each transaction. */
function graphOf({ transactions, partitions }: Log): { graph: Graph; reads: Entry[][] } {
  const vertices = new Map<Call | null, number>(transactions.map((call, i) => [call, i]));
  const reads = transactions.map((): Entry[] => []);
  const builder = new GraphBuilder(transactions.length);
  for (const partition of partitions.values()) {
    const writers = partition.entries
      .toArray()
      .flatMap(({ message }) => vertices.get(message.send) ?? []);
    for (const [i, writer] of writers.entries()) builder.add(writers[i - 1] ?? writer, writer, ww);
    for (const batch of partition.batches) {
      const reader = vertices.get(batch.by);
      if (reader === undefined) continue;
      for (const entry of partition.entriesOf(batch)) {
        builder.add(vertices.get(entry.message.send) ?? reader, reader, wr);
        reads[reader]?.push(entry);
      }
    }
  }
  return { graph: builder.finish(), reads };
}
