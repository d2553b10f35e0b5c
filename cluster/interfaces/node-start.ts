import type { NodeName } from "./node-env.ts";

/** How a node was first started. Only a node of a system file that Whitewater starts has more than its address. */
export type NodeStart = {
  readonly node: NodeName;
  readonly address: string;
  /** The program and its arguments, including the image's entrypoint. */
  readonly words?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The scripts that ran on this node once all nodes had started. */
  readonly setup?: readonly string[];
};
