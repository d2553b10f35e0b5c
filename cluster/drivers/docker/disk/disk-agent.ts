import type Docker from "dockerode";
import { ClusterError } from "../../../interfaces/errors.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { bundleModule } from "../../bundle-program.ts";
import type { Labels } from "../../run-labels.ts";
import type { Engine } from "../engine/engine.ts";
import { rpcOverStream } from "../pod/agent-client.ts";
import { allStreams, attachedProgram, confined } from "../pod/pod.ts";
import type { DiskCommand } from "./disk-protocol.ts";

/** Formatting, copying and syncing take a while on a busy machine. */
const callWithinMs = scaled(120_000);

type AnyCalls = Readonly<Record<string, (args: never) => Promise<unknown>>>;

/** One of the two containers of a disk, with the agent in it. */
export type DiskAgent<Calls extends AnyCalls> = {
  readonly container: Docker.Container;
  /** Starts the container, for the first time or again. */
  start(): Promise<void>;
  ask<Kind extends keyof Calls & string>(
    kind: Kind,
    args: Parameters<Calls[Kind]>[0],
  ): ReturnType<Calls[Kind]>;
  /** Disconnects, and leaves the container running. */
  close(): void;
};

export async function createDiskAgent<Calls extends AnyCalls>(
  engine: Engine,
  options: {
    readonly role: "device" | "mount";
    readonly node: string;
    /** The name of the disk. */
    readonly name: string;
    readonly image: string;
    readonly labels: Labels;
    readonly host: Docker.HostConfig;
  },
): Promise<DiskAgent<Calls>> {
  const { role, node } = options;
  const container = await engine.createContainer({
    name: `${options.name}-${role}`,
    Image: options.image,
    Labels: options.labels,
    User: "0:0",
    ...attachedProgram((await bundleModule(`./docker/disk/${role}-main`)).code),
    HostConfig: {
      ...confined,
      LogConfig: { Type: "none", Config: {} },
      NetworkMode: "none",
      ...options.host,
    },
  });
  const errorOf = (what: string): Error =>
    new ClusterError("E_AGENT", `the disk agent of ${node} ${what}`, { node });
  let rpc: ReturnType<typeof rpcOverStream<DiskCommand<Calls>>> | null = null;
  let isClosed = false;
  return {
    container,
    async start() {
      rpc?.close();
      rpc = rpcOverStream(engine, await container.attach(allStreams), errorOf);
      if (isClosed) rpc.close();
      else await container.start();
    },
    ask: (kind, args) =>
      (rpc?.ask({ kind, args }, callWithinMs) ??
        Promise.reject(errorOf("is not running"))) as ReturnType<Calls[typeof kind]>,
    close() {
      isClosed = true;
      rpc?.close();
    },
  };
}
