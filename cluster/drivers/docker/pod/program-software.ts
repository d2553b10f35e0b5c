import type { BootOptions } from "../../../interfaces/control.ts";
import { nodeFiles } from "../../../interfaces/node-launch.ts";
import { podFiles } from "../../agent/agent-protocol.ts";
import { bundleProgram } from "../../bundle-program.ts";
import { nodeLabel } from "../../run-labels.ts";
import type { Engine } from "../engine/engine.ts";
import { confined, type Holder, nodeUid, volumeOf } from "./pod.ts";
import type { PodSoftware } from "./pod-software.ts";

const ports = { client: 7000, peer: 7001 } as const;

/** Nodes that run a built-in program, without privileges and on a read-only file system. */
export async function programSoftware(
  engine: Engine,
  boot: BootOptions & { readonly deployment: { readonly kind: "program" } },
): Promise<PodSoftware> {
  const { nodes, options, originNs } = boot;
  const { code, hash } = await bundleProgram({ ...boot, ...boot.deployment });
  const peerAddress = ({ node, address }: Holder) => [node, { host: address, port: ports.peer }];
  return {
    port: ports.client,
    code,
    logs: [],
    describeStart: async ({ node, address }) => ({ node, address }),
    provenance: { program: `sha256:${hash}` },
    runOrder: async ({ node }) => {
      throw new Error(`${node} runs a built-in system, which has no admin commands`);
    },
    recreate: async ({ node }) => {
      throw new Error(`${node} runs a built-in system, which has no other versions`);
    },
    settle: async () => ({}),
    create(plan, { holder, holders, clock, dataVolume }) {
      const others = holders.filter((other) => other !== holder);
      const launch = {
        node: holder.node,
        nodes,
        options,
        folder: podFiles.node,
        originNs: clock.theirs(originNs),
        client: { host: "0.0.0.0", port: ports.client },
        peer: { host: "0.0.0.0", port: ports.peer },
        peers: Object.fromEntries(others.map(peerAddress)),
      };
      const volume = volumeOf(plan, holder.node);
      const environment = { WHITEWATER_NODE: JSON.stringify(launch) };
      return engine.createContainer({
        name: volume,
        Image: plan.image,
        Labels: { ...plan.labels, [nodeLabel]: holder.node },
        User: `${nodeUid}:${nodeUid}`,
        Entrypoint: ["node"],
        Cmd: [podFiles.program],
        Env: Object.entries({ ...environment, ...(plan.wantsClock ? clockPreload : {}) }).map(
          ([name, value]) => `${name}=${value}`,
        ),
        HostConfig: {
          ...confined,
          Binds: [
            `${volume}:/whitewater`,
            ...(dataVolume === null ? [] : [`${dataVolume}:${nodeFiles(podFiles.node).data}`]),
          ],
          LogConfig: { Type: "json-file", Config: { "max-size": "8m", "max-file": "2" } },
          NetworkMode: `container:${holder.containerId}`,
        },
      });
    },
  };
}

/**
 * Monotonic time is never faked, because that would abort Node or stall its timers. The cache would delay changes. The loader
 * expands `$LIB` to the platform's library folder.
 */
const clockPreload = {
  LD_PRELOAD: "/usr/$LIB/faketime/libfaketimeMT.so.1",
  FAKETIME_TIMESTAMP_FILE: podFiles.clock,
  FAKETIME_NO_CACHE: "1",
  FAKETIME_DONT_FAKE_MONOTONIC: "1",
} as const;
