import type { NodeName } from "../../../interfaces/node-env.ts";
import type { NodeOutput } from "../observe-nodes.ts";

type Lines = Map<NodeName, string[]>;

/** Keeps the traces and messages of a short run in memory. */
export function memoryOutput(): NodeOutput & { readonly traces: Lines; readonly messages: Lines } {
  const traces: Lines = new Map();
  const messages: Lines = new Map();
  const addTo = (lines: Lines) => (node: NodeName, line: string) => {
    if (lines.get(node)?.push(line) === undefined) lines.set(node, [line]);
  };
  return { traces, messages, trace: addTo(traces), message: addTo(messages) };
}
