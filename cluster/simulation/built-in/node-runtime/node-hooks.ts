/** What a node's network and server call in its runtime. */
export type NodeHooks = {
  /** Called before a frame or a response leaves the process. */
  readonly beforeEffect: () => void;
  readonly log: (line: string) => void;
  /** Called if listening on a port fails. */
  readonly onError: (error: Error) => void;
};
