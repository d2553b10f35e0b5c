import { ClusterError } from "../../../interfaces/errors.ts";
import { bundleModule } from "../../bundle-program.ts";
import type { ProxyProcess, StartProxy } from "../../proxy/proxy-process.ts";
import { askOverStream } from "../agent/agent-client.ts";
import type { Engine } from "../engine/engine.ts";
import { engineError } from "../engine/engine-error.ts";
import { nodeLabel } from "../run-labels.ts";
import { confined, type PodPlan, volumeOf } from "./pod.ts";

/** Runs a proxy in the network namespace of the client programs, which reach it on their own 127.0.0.1. */
export function proxyInContainer(engine: Engine, plan: PodPlan, clientsId: string): StartProxy {
  return async <Command extends { readonly kind: string }>(path: string, start: Command) => {
    const { code } = await bundleModule(path);
    let close = (): void => undefined;
    try {
      const container = await engine.createContainer({
        name: volumeOf(plan, "clients-proxy"),
        Image: plan.image,
        // The label has it removed before the container whose namespace it uses.
        Labels: { ...plan.labels, [nodeLabel]: "" },
        Entrypoint: ["node"],
        Cmd: ["-e", Buffer.from(code).toString("utf8")],
        ...{ OpenStdin: true, StdinOnce: true },
        ...{ AttachStdin: true, AttachStdout: true, AttachStderr: true },
        HostConfig: {
          ...confined,
          LogConfig: { Type: "none", Config: {} },
          NetworkMode: `container:${clientsId}`,
        },
      });
      const all = { stdin: true, stdout: true, stderr: true };
      const stream = await container.attach({ stream: true, hijack: true, ...all });
      const proxy = askOverStream<Command>(
        engine,
        stream,
        (what) => new ClusterError("E_PROXY", `the proxy container ${what}`),
      );
      close = proxy.close;
      await container.start();
      const addresses = (await proxy.ask(start)) as ProxyProcess<Command>["addresses"];
      return { addresses, ask: proxy.ask, close: async () => proxy.close() };
    } catch (error) {
      close();
      throw engineError("cannot start the proxy for the client programs", error);
    }
  };
}
